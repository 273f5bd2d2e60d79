package org.quorate.simulator.ha.fault;

import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.World;

/** A switch disables the port of any node while this guest runs there, as a BPDU guard does. */
public record DisruptiveGuest(ServiceId guest, String bridge) implements Fault {
  @Override
  public void strike(World world) {
    world.nodes().forEach(node -> node.facilities.addDisruptive(guest, bridge));
  }

  @Override
  public void heal(World world) {
    world.nodes().forEach(node -> node.facilities.removeDisruptive(guest));
  }
}
