package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/**
 * The daemon is replaced with that of 0.2.0, which does not know batches, and later upgraded again.
 */
public record EarlierRelease(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).install(false);
  }

  @Override
  public void heal(World world) {
    world.host(host).install(true);
  }
}
