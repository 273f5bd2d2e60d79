package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** An operator runs {@code pvecm expected}; guarantees that depend on a majority no longer hold. */
public record LowerExpectedVotes(int host, int votes) implements Fault {
  @Override
  public void strike(World world) {
    world.votes.expect(host, votes);
  }

  @Override
  public void heal(World world) {
    world.votes.expectAll();
  }
}
