package org.quorate.clusterfs.machine;

import static java.util.stream.Collectors.toUnmodifiableSet;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Heartbeat;

/**
 * The members whose heartbeats report a disk that hangs. Such a member keeps working while the
 * others are a majority without it, so nothing else shows that the cluster has lost a spare node.
 */
final class HungDisks {
  /** A lock refresh that had to wait for such a transaction would cost its node the lease. */
  static final long HUNG_MILLIS = 10_000;

  /** Replaced when a heartbeat says otherwise; an entry ends with its membership. */
  private Set<Integer> nodeids = Set.of();

  void heartbeat(Member sender, Heartbeat said) {
    boolean hangs = said.diskMillis() >= HUNG_MILLIS;
    if (hangs != nodeids.contains(sender.nodeid())) {
      nodeids =
          Stream.concat(nodeids.stream(), Stream.of(sender.nodeid()))
              .filter(nodeid -> hangs || nodeid != sender.nodeid())
              .collect(toUnmodifiableSet());
    }
  }

  /** Handles the members of the acknowledgement group; none if this process is not in it. */
  void ackMembers(List<Member> members) {
    nodeids =
        members.stream().map(Member::nodeid).filter(nodeids::contains).collect(toUnmodifiableSet());
  }

  Set<Integer> nodeids() {
    return nodeids;
  }
}
