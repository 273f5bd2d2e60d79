package org.quorate.clusterfs.machine;

import java.util.OptionalLong;
import org.quorate.clusterfs.Now;

/** How long this node stays out of the group after it has left because of its disk. */
final class Withdrawal {
  /** A node that could not take part for this long has lost its lease, or is about to. */
  private static final long RETRYING_MAX_MILLIS = 15_000;

  /**
   * The others take over its guests once they have seen its lock unchanged for 33 s, during which
   * the members must not change.
   */
  private static final long STAYING_OUT_MILLIS = 45_000;

  /** Whether the transaction that made it leave is still running. */
  private boolean storing;

  /** When it first left; empty once it has taken part in an epoch again. */
  private OptionalLong sinceMillis = OptionalLong.empty();

  /** Until when it stays out although its disk has responded. */
  private long stayOutUntilMillis = Long.MIN_VALUE;

  void begin(Now now) {
    storing = true;
    long since = sinceMillis.orElse(now.monotonicMillis());
    sinceMillis = OptionalLong.of(since);
    if (now.monotonicMillis() - since >= RETRYING_MAX_MILLIS) {
      stayOutUntilMillis = now.monotonicMillis() + STAYING_OUT_MILLIS;
    }
  }

  void stored() {
    storing = false;
  }

  /** This node takes part in an open epoch. */
  void tookPart() {
    sinceMillis = OptionalLong.empty();
  }

  boolean lasts(Now now) {
    return storing || now.monotonicMillis() < stayOutUntilMillis;
  }
}
