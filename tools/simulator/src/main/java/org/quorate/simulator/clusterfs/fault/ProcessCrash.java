package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** The daemon gets SIGKILL and is restarted; its writes survive, its memory does not. */
public record ProcessCrash(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).killProcess();
  }

  @Override
  public void heal(World world) {
    world.trace(() -> "host " + host + ": its service manager has started it again");
  }
}
