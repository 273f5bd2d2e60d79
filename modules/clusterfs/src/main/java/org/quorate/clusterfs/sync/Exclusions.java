package org.quorate.clusterfs.sync;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Exclusion;

/**
 * The stalled members that a group works without. An exclusion lasts until CPG reports the next
 * membership, because a member that joins then does not know of it.
 */
final class Exclusions {
  private final Set<Member> excluded = new HashSet<>();

  /** Those for which this process has sent an exclusion, unless that failed. */
  private final Set<Member> proposed = new HashSet<>();

  /** Identifies CPG's last report. */
  private int membership;

  /** Returns false if this process has already proposed it. */
  boolean propose(Member member) {
    return proposed.add(member);
  }

  void notSent(Member member) {
    proposed.remove(member);
  }

  void add(Member member) {
    excluded.add(member);
  }

  boolean include(Member member) {
    return excluded.contains(member);
  }

  int membership() {
    return membership;
  }

  /** Begins with the members that CPG has reported. */
  void reset(List<Member> members) {
    membership = Exclusion.membershipOf(members);
    excluded.clear();
    proposed.clear();
  }
}
