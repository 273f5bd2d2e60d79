package org.quorate.simulator.clusterfs.invariant;

import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Host;
import org.quorate.simulator.clusterfs.world.World;

/**
 * When quorum is lost, every request ends immediately instead of waiting for the cluster to return.
 */
public final class AnswersWithoutQuorum extends Invariant {
  @Override
  public void passing(World world) {
    for (Host host : world.hosts()) {
      host.process()
          .filter(process -> !process.isQuorate())
          .ifPresent(process -> check(!process.leavesSomebodyWaiting(), () -> waits(process)));
    }
  }

  private static String waits(Engine process) {
    return "a request is still pending on host %d, which has no quorum"
        .formatted(process.host().id);
  }
}
