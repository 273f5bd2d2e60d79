package org.quorate.fencing.lease;

import java.util.OptionalLong;

/**
 * What a node may do, by the age of its lease: the time since it <em>began</em> the last refresh of
 * its lock that succeeded. All numbers are milliseconds of that node's own clock, which counts on
 * while the host sleeps. {@code docs/internals/design/0010-leases.md} proves that a node is past
 * its {@link #victimEndMs} before anybody else acts in its place.
 *
 * @param renewMs the lock is refreshed at least so often
 * @param startMs a guest's start may begin below this age
 * @param stopGuestsMs from this age on the node's HA guests are stopped, if guests go before hosts
 * @param feedMs the watchdog may be fed below this age
 * @param grantMs the host runs at most so long after the watchdog was fed
 * @param pauseMs the longest time from {@code feedMs} to the last feed, which a paused loop may
 *     send late, and the kernel when it closes the device of a process that ended. {@link
 *     #KILLED_MS} where the kernel kills the process in time. Else a watchdog of our own bounds it:
 *     unfed for {@code grantMs}, it has reset the host. So long the loop may pause before it feeds,
 *     and so long again the process may live before it ends
 */
public record Lease(
    long renewMs, long startMs, long stopGuestsMs, long feedMs, long grantMs, long pauseMs) {

  /** Two clocks may differ from true time by so much each: parts per million. */
  public static final long DRIFT_PPM = 200;

  /** The cluster file system keeps a lock that nobody refreshes for so long. */
  public static final long LOCK_LIFETIME_MS = 120_000;

  /** From the end of the watchdog's time to a host that writes no more; coarse timers included. */
  public static final long RESET_MS = 2_000;

  /** With a slower watchdog little of the lock's lifetime would be left for the lease. */
  public static final int WATCHDOG_MAX_SECONDS = 28;

  /**
   * From {@code feedMs} on until the kernel kills a process that still has the device open: it may
   * be a little late.
   */
  private static final long KILL_MS = 400;

  /** From the kill until the thread that has the device open has ended. */
  private static final long ENDED_MS = 500;

  /** The last feed of a process that the kernel kills in time comes so long after feeding ended. */
  public static final long KILLED_MS = KILL_MS + ENDED_MS;

  /**
   * In the compatible profile, from the guests' stop to the end of feeding. To prove them gone
   * takes milliseconds; storage that stands still takes longer.
   */
  public static final long PROOF_MS = 10_000;

  /**
   * The same in the fast profile: the proof may go on for the whole time that the watchdog grants
   * after its last feed.
   */
  static final long STOP_MS = 1_000;

  /** For closing the guests' files, and the watchdog after that. */
  private static final long PROOF_MARGIN_MS = 2_000;

  /** The promise changes in steps, so that it is not rewritten whenever a guest's memory grows. */
  private static final long PROOF_STEP_MS = 5_000;

  /** A write in flight beyond the time the membership needs. */
  static final long WRITE_MS = 4_000;

  /** Corosync's token time-out, its consensus (1.2 of it) and a share for the synchronisation. */
  static final long TOKENS = 3;

  /** After the last look: the loop's own, and the kernel's for a process that was killed. */
  private static final long FEEDS = 2;

  /** What the multiplexer of foreign installations grants: its client's 60 s, then the device's. */
  static final long MULTIPLEXER_GRANT_MS = 70_000;

  private static final long MILLION = 1_000_000;

  public Lease {
    boolean ordered =
        0 < renewMs
            && renewMs < startMs
            && startMs <= stopGuestsMs
            && stopGuestsMs < feedMs
            && 0 < grantMs
            && 0 <= pauseMs;
    if (!ordered) {
      throw new IllegalArgumentException(
          "the lease renewal interval must be shorter than the deadlines for starting guests,"
              + " stopping guests and feeding the watchdog");
    }
  }

  /**
   * Timing that foreign managers expect: locks of 120 s are all that counts. With a slow watchdog
   * feeding ends earlier.
   *
   * @param watchdogMs the watchdog's time-out
   */
  public static Lease compatible(long watchdogMs) {
    long leftMs = slow(LOCK_LIFETIME_MS) - RESET_MS - (FEEDS + 1) * watchdogMs;
    long feedMs = Math.min(60_000, leftMs - leftMs % 1_000);
    long stopMs = Math.min(45_000, feedMs - PROOF_MS);
    return new Lease(10_000, stopMs * 2 / 3, stopMs, feedMs, watchdogMs, FEEDS * watchdogMs);
  }

  /**
   * The same behind the multiplexer, which lets a host run 70 s after a feed: feeding ends earlier,
   * and a pause at the worst moment is survived only up to what is left of the lock's lifetime.
   */
  public static Lease behindMultiplexer() {
    long feedMs = 20_000;
    long leftMs = slow(LOCK_LIFETIME_MS) - RESET_MS - feedMs - MULTIPLEXER_GRANT_MS;
    return new Lease(5_000, 12_000, 15_000, feedMs, MULTIPLEXER_GRANT_MS, leftMs - leftMs % 1_000);
  }

  /**
   * As short as the watchdog and the cluster's own reformation allow.
   *
   * @param feedMs as configured; more when the membership needs more
   * @param watchdogMs the watchdog's time-out
   * @param tokenMs Corosync's token time-out in this cluster
   * @param killed the kernel kills the process that feeds the watchdog at {@link #killMs}
   */
  public static Lease fast(long feedMs, long watchdogMs, long tokenMs, boolean killed) {
    long renewMs = 3_000;
    long stopMs = Math.max(feedMs - STOP_MS, renewMs + TOKENS * tokenMs + WRITE_MS);
    long pauseMs = killed ? KILLED_MS : FEEDS * watchdogMs;
    return new Lease(
        renewMs, (renewMs + stopMs) / 2, stopMs, stopMs + STOP_MS, watchdogMs, pauseMs);
  }

  /**
   * This lease with enough time between the kill of the guests and the reset. Guests are killed at
   * the same age; feeding ends later, in steps and as far as the lock's lifetime allows.
   *
   * @param proofMs how long the killed guests need to end
   */
  public Lease allowingProofOf(long proofMs) {
    Lease lease = this;
    while (lease.feedMs - stopGuestsMs + grantMs < proofMs + PROOF_MARGIN_MS) {
      Lease longer =
          new Lease(renewMs, startMs, stopGuestsMs, lease.feedMs + PROOF_STEP_MS, grantMs, pauseMs);
      if (!longer.fitsTheLock()) {
        break;
      }
      lease = longer;
    }
    return lease;
  }

  /** A guest's start may begin. */
  public boolean mayStart(long ageMs) {
    return ageMs < startMs;
  }

  /** Guests that could be recovered elsewhere must go now. */
  public boolean mustStopGuests(long ageMs) {
    return ageMs >= stopGuestsMs;
  }

  /** The watchdog may be fed. */
  public boolean mayFeed(long ageMs) {
    return ageMs < feedMs;
  }

  /**
   * The age at which the kernel has to kill the process that has the watchdog open; empty when
   * nobody counts on that.
   */
  public OptionalLong killMs() {
    return pauseMs == KILLED_MS ? OptionalLong.of(feedMs + KILL_MS) : OptionalLong.empty();
  }

  /**
   * The node's last possible write, counted from the beginning of its last successful refresh:
   * feeding ends, the last feed may come so much later than the last look, and it grants its time.
   */
  public long victimEndMs() {
    return feedMs + pauseMs + grantMs;
  }

  /** Whether the node is past its end when its lock is free by lifetime alone. */
  public boolean fitsTheLock() {
    return deadlineMs(victimEndMs()) <= LOCK_LIFETIME_MS;
  }

  /**
   * How long others wait, on their own clocks, from the moment they are a quorate membership
   * without the node.
   *
   * @param victimEndMs what the node promised
   */
  public static long deadlineMs(long victimEndMs) {
    long trueMs = ceil(victimEndMs * MILLION, MILLION - DRIFT_PPM) + RESET_MS;
    return ceil(trueMs * (MILLION + DRIFT_PPM), MILLION);
  }

  /** True time that has surely passed when a clock shows this, and a slow one has counted of it. */
  private static long slow(long shownMs) {
    return shownMs * (MILLION - DRIFT_PPM) / (MILLION + DRIFT_PPM);
  }

  private static long ceil(long dividend, long divisor) {
    return (dividend + divisor - 1) / divisor;
  }
}
