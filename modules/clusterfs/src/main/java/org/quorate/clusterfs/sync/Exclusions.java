package org.quorate.clusterfs.sync;

import java.util.HashSet;
import java.util.Set;
import org.quorate.clusterfs.Member;

/**
 * The stalled members that a group works without. An exclusion lasts until CPG reports the next
 * membership, because a member that joins then does not know of it.
 */
final class Exclusions {
  private final Set<Member> excluded = new HashSet<>();

  /** Those for which this process has sent an exclusion, unless that failed. */
  private final Set<Member> proposed = new HashSet<>();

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

  void forget() {
    excluded.clear();
    proposed.clear();
  }
}
