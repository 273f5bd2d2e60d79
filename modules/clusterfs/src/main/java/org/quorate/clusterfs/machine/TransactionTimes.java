package org.quorate.clusterfs.machine;

import java.util.OptionalLong;
import org.quorate.clusterfs.Now;

/** How long this node's disk takes for its transactions. */
final class TransactionTimes {
  /** Longer than the pause between two writes to a disk that stays slow. */
  private static final long RECENT_MILLIS = 30_000;

  /** When the transaction in progress began. */
  private OptionalLong beganMillis = OptionalLong.empty();

  /** The longest recent transaction, or the last that hung, and when it ended. */
  private long longestMillis;

  private long longestEndedMillis;

  void begin(Now now) {
    beganMillis = OptionalLong.of(now.monotonicMillis());
  }

  void end(Now now) {
    // One that hung counts in any case, or a disk that stays slow would look healthy in between.
    if (currentMillis(now) >= Math.min(recentMillis(now), HungDisks.HUNG_MILLIS)) {
      longestMillis = currentMillis(now);
      longestEndedMillis = now.monotonicMillis();
    }
    beganMillis = OptionalLong.empty();
  }

  /** 0 without a transaction. */
  long currentMillis(Now now) {
    return now.monotonicMillis() - beganMillis.orElse(now.monotonicMillis());
  }

  /** Of the recent transactions and the one in progress. */
  long recentMillis(Now now) {
    boolean recent = now.monotonicMillis() - longestEndedMillis < RECENT_MILLIS;
    return Math.max(currentMillis(now), recent ? longestMillis : 0);
  }
}
