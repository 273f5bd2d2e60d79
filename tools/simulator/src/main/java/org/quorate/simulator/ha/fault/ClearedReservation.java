package org.quorate.simulator.ha.fault;

import org.quorate.simulator.ha.world.World;

/** The disks' reservation is gone, with which a lost node could be refused. */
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
