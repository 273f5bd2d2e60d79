package org.quorate.clusterfs.sync;

import java.util.Optional;

/**
 * Decides when a leader sends ORDER. Only a few of these messages are in flight at a time; changes
 * delivered meanwhile are batched into the next one.
 */
final class Ordering {
  private static final int UNDER_WAY_MAX = 2;

  /** The position up to which this leader has sent ORDER; 0 in a new round. */
  private long said;

  /** The number of its ORDER messages in flight; 0 in a new round. */
  private int underWay;

  /** The place up to which to send ORDER now, if one is due. */
  Optional<ChangePosition> due(ChangePosition last) {
    if (last.position() <= said || underWay >= UNDER_WAY_MAX) {
      return Optional.empty();
    }
    said = last.position();
    underWay++;
    return Optional.of(last);
  }

  /** Called when one of its ORDER messages is delivered. */
  void heard() {
    underWay--;
  }

  void forget() {
    said = 0;
    underWay = 0;
  }
}
