package org.quorate.clusterfs.epoch;

import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.clusterfs.Votes;

/**
 * Messages that tell the administrator why changes are refused or the durability guarantee is
 * reduced.
 */
final class DurabilityReasons {
  private static final String FINDING = "the cluster membership is still forming";

  private DurabilityReasons() {}

  static String foreign(SortedSet<Integer> nodeids) {
    return nodeids.isEmpty()
        ? ""
        : "nodes "
            + nodeids
            + " run pmxcfs, so a change is acknowledged as soon as it is on this node's disk."
            + " Install quorate-clusterfs on those nodes to have changes stored on a majority of"
            + " nodes first";
  }

  static String refused(boolean quorate, Optional<Round> round, Optional<Votes> votes) {
    if (!quorate) {
      return "no quorum: start the other nodes or repair the network";
    }
    if (round.isEmpty() || votes.isEmpty()) {
      return FINDING;
    }
    Set<Integer> here = Round.nodeids(round.get().members());
    if (!votes.get().suffice(here)) {
      return "quorate-clusterfs runs on nodes "
          + new TreeSet<>(here)
          + " only, which is not a majority: start it on the other nodes";
    }
    SortedSet<Integer> without = new TreeSet<>(votes.get().nodes().keySet());
    without.removeAll(here);
    if (!without.isEmpty()) {
      return "nodes "
          + without
          + " run Corosync but not quorate-clusterfs, and the other nodes have quorum only"
          + " through the QDevice: start quorate-clusterfs there";
    }
    SortedSet<Integer> missing = new TreeSet<>(round.get().lastNodeids());
    missing.removeAll(here);
    return missing.isEmpty()
        ? FINDING
        : "nodes "
            + missing
            + " may have newer changes, and this partition has quorum only through the QDevice:"
            + " start one of those nodes. To discard their changes instead, stop corosync-qdevice"
            + " here, remove 'device' from /etc/corosync/corosync.conf and run 'corosync-cfgtool"
            + " -R' and 'pvecm expected "
            + votes.get().of(here)
            + "'";
  }
}
