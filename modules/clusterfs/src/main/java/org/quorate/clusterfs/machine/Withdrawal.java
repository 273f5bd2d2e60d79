package org.quorate.clusterfs.machine;

import java.util.List;
import java.util.OptionalLong;
import org.quorate.clusterfs.Now;

/** How long this node stays out of the group after it has left because of its disk or a stall. */
final class Withdrawal {
  /** A node that could not take part for this long has lost its lease, or is about to. */
  private static final long RETRYING_MAX_MILLIS = 15_000;

  /**
   * The others take over its guests once they have seen its lock unchanged for 33 s, during which
   * the members must not change.
   */
  private static final long STAYING_OUT_MILLIS = 45_000;

  /** After this time without a stall, the earlier ones are forgotten. */
  private static final long HEALTHY_MILLIS = 10_000;

  /**
   * The same for a node that is back in an open epoch. Every lease has been renewed by then, so its
   * stalls stop no guest elsewhere, and staying out would only cost its own guests their memory.
   */
  private static final long RENEWAL_MILLIS = 3_000;

  /**
   * For each stall in a row, counted from its end. A daemon that keeps stalling thus stays out
   * until its guests have failed over, and one that recovers is soon back.
   */
  private static final List<Long> BACK_OFF_MILLIS = List.of(0L, 2_000L, 5_000L, HEALTHY_MILLIS);

  /** The clock, a lapse and an exclusion may each report the same stall. */
  private static final long SAME_STALL_MILLIS = 2_000;

  /** Whether the transaction that made it leave is still running. */
  private boolean storing;

  /** When it first left for its disk; empty once it has taken part in an epoch again. */
  private OptionalLong sinceMillis = OptionalLong.empty();

  /** Until when it stays out although its disk has responded. */
  private long slowDiskUntilMillis = Long.MIN_VALUE;

  /** The stalls in a row, from the first that held up the others; {@link #ran} resets it. */
  private int stalls;

  /** When the last of them ended. */
  private long stalledMillis;

  /** Until when it stays out after that stall. */
  private long backOffUntilMillis = Long.MIN_VALUE;

  void diskHangs(Now now) {
    storing = true;
    long since = sinceMillis.orElse(now.monotonicMillis());
    sinceMillis = OptionalLong.of(since);
    if (now.monotonicMillis() - since >= RETRYING_MAX_MILLIS) {
      slowDiskUntilMillis = now.monotonicMillis() + STAYING_OUT_MILLIS;
    }
  }

  void stored() {
    storing = false;
  }

  /** This node takes part in an open epoch. */
  void tookPart() {
    sinceMillis = OptionalLong.empty();
  }

  /**
   * Counts a stall that has just ended.
   *
   * @param leastMillis for how long to stay out even after the first one
   * @return false if it was counted already
   */
  boolean stalled(Now now, long leastMillis) {
    if (stalls > 0 && now.monotonicMillis() - stalledMillis < SAME_STALL_MILLIS) {
      return false;
    }
    stalls++;
    stalledMillis = now.monotonicMillis();
    backOffUntilMillis = stalledMillis + Math.max(leastMillis, backOffMillis());
    return true;
  }

  /** The stall that has just ended is not the first, although none has made this node leave. */
  void stalledBefore(Now now) {
    if (stalls == 0) {
      stalls = 1;
      stalledMillis = now.monotonicMillis() - SAME_STALL_MILLIS;
    }
  }

  /** The daemon has run without a stall from the last one that was counted until now. */
  void ran(Now now, boolean inEpoch) {
    if (now.monotonicMillis() - stalledMillis >= (inEpoch ? RENEWAL_MILLIS : HEALTHY_MILLIS)) {
      stalls = 0;
    }
  }

  int stalls() {
    return stalls;
  }

  long backOffMillis() {
    return BACK_OFF_MILLIS.get(Math.clamp(stalls - 1, 0, BACK_OFF_MILLIS.size() - 1));
  }

  /** The others need this node. Only a transaction that still hangs keeps it out. */
  void cutShort() {
    slowDiskUntilMillis = Long.MIN_VALUE;
    backOffUntilMillis = Long.MIN_VALUE;
  }

  boolean lasts(Now now) {
    return isForDisk(now) || isForStalls(now);
  }

  boolean isForDisk(Now now) {
    return storing || now.monotonicMillis() < slowDiskUntilMillis;
  }

  boolean isForStalls(Now now) {
    return now.monotonicMillis() < backOffUntilMillis;
  }

  /** Whether it could take part now, and stays out only for the others' sake. */
  boolean isVoluntary(Now now) {
    return !storing && lasts(now);
  }
}
