package org.quorate.clusterfs.sync;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Turn;
import org.quorate.model.InvalidInput;

/**
 * The queue of members that want to append to each file, in the group's order: all members have the
 * same one. It is emptied by every round, and members that still want to append ask again.
 */
final class AppendQueues {
  /** A requester waits for its turn, so only a faulty member ever requests this many. */
  private static final int MAX = 10_000;

  /**
   * One member's turn.
   *
   * @param after the last change that was ordered before it begins
   */
  private record Place(Member member, long number, long after) {
    boolean is(Member other, Turn turn) {
      return member.equals(other) && number == turn.number();
    }
  }

  /** The waiting members of each file, in the group's order; the first has the turn. */
  private final Map<String, Deque<Place>> byPath = new HashMap<>();

  /** The number of requested turns that have not ended, for all files. */
  private int size;

  /** A member requests a turn; {@code position} changes were delivered before. */
  void asked(Member member, Turn turn, long position) {
    if (size >= MAX) {
      throw new InvalidInput(
          "the limit of " + MAX + " waiting requests to append to files in /etc/pve is exceeded");
    }
    byPath
        .computeIfAbsent(turn.path(), path -> new ArrayDeque<>())
        .add(new Place(member, turn.number(), position));
    size++;
  }

  /** A member ends or withdraws its turn; {@code position} changes were delivered before. */
  void over(Member member, Turn turn, long position) {
    Deque<Place> places = byPath.get(turn.path());
    if (places == null || !places.removeIf(place -> place.is(member, turn))) {
      return;
    }
    size--;
    Place next = places.poll();
    if (next == null) {
      byPath.remove(turn.path());
    } else {
      places.addFirst(new Place(next.member(), next.number(), position));
    }
  }

  /** Whether it is this member's turn, and everything before it is applied. */
  boolean isOn(Member member, Turn turn, long applied) {
    Deque<Place> places = byPath.get(turn.path());
    return places != null
        && places.getFirst().is(member, turn)
        && places.getFirst().after() <= applied;
  }

  int size() {
    return size;
  }

  void forget() {
    byPath.clear();
    size = 0;
  }
}
