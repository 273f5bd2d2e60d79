package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** The daemon is paused (SIGSTOP, a hung swap disk), while Corosync on the host keeps running. */
public record PausedProcess(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).pauseProcess(true);
  }

  @Override
  public void heal(World world) {
    world.host(host).pauseProcess(false);
  }
}
