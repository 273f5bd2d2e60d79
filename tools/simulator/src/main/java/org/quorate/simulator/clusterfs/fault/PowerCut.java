package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** The host loses power, with its memory and everything not synced to disk. */
public record PowerCut(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).powerCut();
  }

  @Override
  public void heal(World world) {
    world.host(host).powerOn();
  }
}
