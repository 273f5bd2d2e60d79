package org.quorate.simulator.clusterfs.invariant;

import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Header;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.World;

/**
 * A change is applied only in a ring that had quorum. Adopting another member's tree does not count
 * as a change.
 */
public final class ReadOnlyWithoutQuorum extends Invariant {
  @Override
  public void changed(World world, Engine process, Input cause) {
    if (cause instanceof Input.Delivered(Group group, Member _, byte[] message)
        && group == Group.DCDB
        && Header.parse(message).type() == Header.UPDATE_COMPLETE) {
      return;
    }
    boolean had = hadQuorum(world, process, cause);
    check(
        had,
        () ->
            "host %d changed its tree in ring %d, which never had quorum"
                .formatted(process.host().id, process.phase().ring()));
  }

  /**
   * Queued changes are applied when quorum is reported. Also, a ring that re-forms with the same
   * members does not interrupt the groups, so the loss of quorum is unknown until it is reported.
   */
  private static boolean hadQuorum(World world, Engine process, Input cause) {
    if (cause instanceof Input.QuorumChanged told) {
      return told.quorate();
    }
    // The loss of members is delivered in the ring that has ended; quorum may come with the next.
    int since = process.configuration().phase().ring();
    return world.votes.wasQuorate(process.phase().ring())
        || (process.isQuorate() && world.votes.hadQuorumSince(process.host().id, since));
  }
}
