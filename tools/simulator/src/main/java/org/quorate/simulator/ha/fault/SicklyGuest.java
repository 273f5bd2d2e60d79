package org.quorate.simulator.ha.fault;

import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.World;

/** A guest responds only for a limited time after each start. */
public record SicklyGuest(ServiceId guest, long afterMs) implements Fault {
  @Override
  public void strike(World world) {
    world.lives.sicken(guest, afterMs);
  }

  @Override
  public void heal(World world) {
    world.lives.cure(guest);
  }
}
