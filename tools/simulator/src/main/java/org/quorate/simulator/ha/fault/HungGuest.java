package org.quorate.simulator.ha.fault;

import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.World;

/** A guest hangs: it runs but does not respond until it is restarted. */
public record HungGuest(ServiceId guest) implements Fault {
  @Override
  public void strike(World world) {
    world.lives.hang(guest);
  }

  @Override
  public void heal(World world) {
    world.lives.cure(guest);
  }
}
