package org.quorate.clusterfs.epoch;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.quorate.clusterfs.Member;

/** The latest acknowledgement of each member. */
final class Acks {
  /** Members that left stay until the next round begins. */
  private final Map<Member, Ack> last = new HashMap<>();

  void put(Member member, Ack ack) {
    last.put(member, ack);
  }

  void retain(Set<Member> members) {
    last.keySet().retainAll(members);
  }

  /** The members that have promised the round's epoch. */
  Set<Member> promisers(Round round) {
    return saying(round, ack -> ack.promised() >= round.number());
  }

  /** The members that hold this many of the epoch's changes. */
  Set<Member> holders(Round round, long position) {
    return saying(round, ack -> ack.position() >= position);
  }

  private Set<Member> saying(Round round, Predicate<Ack> wanted) {
    Set<Member> found = new HashSet<>();
    last.forEach((member, ack) -> {
      if (ack.round().equals(round.id()) && wanted.test(ack)) {
        found.add(member);
      }
    });
    return found;
  }
}
