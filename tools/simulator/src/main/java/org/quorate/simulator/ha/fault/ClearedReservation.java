package org.quorate.simulator.ha.fault;

import org.quorate.simulator.ha.world.World;

/** The disks' reservation, which storage fencing needs, is cleared. */
public record ClearedReservation() implements Fault {
  @Override
  public void strike(World world) {
    world.storage.clear();
  }

  @Override
  public void heal(World world) {
    world.storage.reserve();
  }
}
