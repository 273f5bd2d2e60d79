package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** Syncing each transaction takes up to this much longer. */
public record SlowDisk(int host, int upToMs) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).disk().setSlow(upToMs);
  }

  @Override
  public void heal(World world) {
    world.host(host).disk().setSlow(0);
  }
}
