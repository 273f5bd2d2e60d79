package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** The daemon ends and is not restarted, while Corosync on the host keeps running. */
public record StoppedProcess(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).stopProcess(true);
  }

  @Override
  public void heal(World world) {
    world.host(host).stopProcess(false);
  }
}
