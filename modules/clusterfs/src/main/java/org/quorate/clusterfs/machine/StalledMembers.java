package org.quorate.clusterfs.machine;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Votes;

/**
 * Finds the members whose process has stalled while their Corosync keeps them in the groups. Time
 * is counted in this process's own heartbeats as they come back, so neither its own pause nor one
 * of the ring makes another member look stalled.
 */
final class StalledMembers {
  /** A pause of 2 s is tolerated, and one of 4 s is not: half of what a lock refresh may take. */
  static final int SILENT_BEATS = 4;

  /**
   * From the second of these heartbeats to the last but one, the ring has worked for 6 s. The
   * member then finds its own silence ({@link OwnHeartbeats#LAPSE_MILLIS}), even if no exclusion
   * reaches it.
   */
  static final int LAPSED_BEATS = 9;

  private final Member self;

  /** The number of this process's heartbeats that were delivered; never reset. */
  private long beats;

  /** {@link #beats} at each member's last sign of life; an entry ends with its membership. */
  private final Map<Member, Long> seenAt = new HashMap<>();

  /** Those that have sent a heartbeat since they joined, and thus understand an exclusion. */
  private final Set<Member> beating = new HashSet<>();

  StalledMembers(Member self) {
    this.self = self;
  }

  void heartbeat(Member sender) {
    beats += sender.equals(self) ? 1 : 0;
    beating.add(sender);
    seenAt.put(sender, beats);
  }

  /** Handles any other message, which counts because a busy member's heartbeat may be queued. */
  void spoke(Member sender) {
    seenAt.replace(sender, beats);
  }

  /** Handles the members of the acknowledgement group; none if this process is not in it. */
  void ackMembers(List<Member> members) {
    beating.retainAll(members);
    seenAt.keySet().retainAll(members);
    members.forEach(member -> seenAt.putIfAbsent(member, beats));
  }

  /** Handles a membership change. A member without heartbeats is timed from the round's start. */
  void roundBegins(List<Member> members, List<Member> joined) {
    members.stream()
        .filter(member -> joined.contains(member) || !beating.contains(member))
        .forEach(this::spoke);
  }

  /** Otherwise no member has lapsed, and none is to be excluded. */
  boolean isAnySilent() {
    return !seenAt.isEmpty() && beats - Collections.min(seenAt.values()) >= SILENT_BEATS;
  }

  /** The members that will not continue their epoch when they wake up. */
  List<Member> lapsed() {
    return seenAt.keySet().stream().filter(this::hasLapsed).toList();
  }

  boolean isSilent(Member member) {
    return silentBeats(member) >= SILENT_BEATS;
  }

  private boolean hasLapsed(Member member) {
    return silentBeats(member) >= LAPSED_BEATS;
  }

  private long silentBeats(Member member) {
    return beats - seenAt.getOrDefault(member, beats);
  }

  /**
   * The members to exclude from a group. None unless all others understand that, and have quorum.
   * If they need the quorum device's vote, which the stalled members have too, these must have
   * lapsed.
   *
   * @param overdue whether a member without heartbeats runs Quorate, and holds up the round
   */
  List<Member> among(List<Member> members, Predicate<Member> overdue, Votes votes) {
    List<Member> stalled =
        members.stream()
            .filter(this::isSilent)
            .filter(member -> beating.contains(member) || overdue.test(member))
            .toList();
    List<Member> rest = members.stream().filter(member -> !stalled.contains(member)).toList();
    List<Integer> nodeids = rest.stream().map(Member::nodeid).toList();
    boolean quorate =
        votes.isMajority(nodeids)
            || (votes.witness() > 0
                && votes.suffice(nodeids)
                && stalled.stream().allMatch(this::hasLapsed));
    return quorate && beating.containsAll(rest) ? stalled : List.of();
  }
}
