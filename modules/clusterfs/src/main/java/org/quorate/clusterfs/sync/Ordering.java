package org.quorate.clusterfs.sync;

import java.util.Optional;

/**
 * Decides when a leader sends ORDER. Only few of these messages are on their way at a time: changes
 * that are delivered meanwhile are ordered together by the next.
 */
final class Ordering {
  private static final int UNDER_WAY_MAX = 2;

  /** The position up to which this leader has said the order; 0 in a new round. */
  private long said;

  /** How many of its words were sent and did not come back; 0 in a new round. */
  private int underWay;

  /** Up to which place to say the order now. */
  Optional<ChangePosition> due(ChangePosition last) {
    if (last.position() <= said || underWay >= UNDER_WAY_MAX) {
      return Optional.empty();
    }
    said = last.position();
    underWay++;
    return Optional.of(last);
  }

  /** One of its words came back. */
  void heard() {
    underWay--;
  }

  void forget() {
    said = 0;
    underWay = 0;
  }
}
