package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/**
 * All processes of a host stop, as when a hypervisor pauses it. The other hosts and the witness
 * drop it. When it resumes, it reconnects to the witness before it notices that its ring has ended.
 */
public record FrozenHost(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).pauseProcess(true);
    world.totem.freeze(host);
    world.votes.loseWitness(host);
  }

  @Override
  public void heal(World world) {
    world.host(host).pauseProcess(false);
    world.votes.findWitness(host);
    world.totem.thaw(host);
  }
}
