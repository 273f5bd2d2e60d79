package org.quorate.simulator.ha.fault;

import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.World;

/** Not a fault: a backup locks a running guest, and outlasts a hold. */
public record BackedUpGuest(ServiceId guest) implements Fault {
  @Override
  public void strike(World world) {
    world.nodes().forEach(node -> node.beginBackup(guest));
  }

  @Override
  public void heal(World world) {
    world.nodes().forEach(node -> node.endBackup(guest));
  }
}
