package org.quorate.ha.explain;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The recent history of each service. A message repeated in every round is kept once, with its
 * latest time.
 */
public final class DecisionLog {
  /** Enough to see a service fail on a node, move, and fail again. */
  static final int OF_A_SERVICE_MAX = 8;

  /** The number of entries of typical length that fit into one cluster status value. */
  static final int ALL_MAX = 150;

  /** Oldest first; the oldest are evicted at the limit. */
  private final Deque<PastDecision> entries = new ArrayDeque<>();

  /** Adds an entry, evicting the oldest at the limit. */
  public void add(PastDecision past) {
    entries.removeIf(
        old -> old.service().equals(past.service()) && old.sentence().equals(past.sentence()));
    entries.addLast(past);
    List<PastDecision> its =
        entries.stream().filter(old -> old.service().equals(past.service())).toList();
    if (its.size() > OF_A_SERVICE_MAX) {
      entries.removeFirstOccurrence(its.getFirst());
    }
    if (entries.size() > ALL_MAX) {
      entries.removeFirst();
    }
  }

  /** All entries, oldest first. */
  public List<PastDecision> all() {
    return new ArrayList<>(entries);
  }
}
