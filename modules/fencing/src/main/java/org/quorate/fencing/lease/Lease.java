package org.quorate.fencing.lease;

import java.util.OptionalLong;

/**
 * What a node may do, depending on the age of its lease: the time since it <em>began</em> its last
 * successful lock refresh. All values are milliseconds of that node's own clock, which keeps
 * counting during suspend. {@code docs/internals/design/0010-leases.md} proves that a node is past
 * its {@link #victimEndMs} before any other node acts in its place.
 *
 * @param renewMs the maximum interval between lock refreshes
 * @param startMs a guest's start may begin below this age
 * @param stopGuestsMs from this age on the node's HA guests are stopped, if guests are stopped
 *     before the host is reset
 * @param feedMs the watchdog may be fed below this age
 * @param grantMs how long the host can keep running after the watchdog was fed
 * @param pauseMs the longest time from {@code feedMs} to the last feed. A paused loop may feed
 *     late, and the kernel feeds when it closes the device of an exited process. It is {@link
 *     #KILLED_MS} if the kernel kills the process in time. Otherwise our own watchdog bounds it,
 *     since it resets the host when unfed for {@code grantMs}: the loop may pause that long before
 *     it feeds, and the process may live that long again before it exits
 */
public record Lease(
    long renewMs, long startMs, long stopGuestsMs, long feedMs, long grantMs, long pauseMs) {

  /** The maximum drift of each of two clocks from true time, in parts per million. */
  public static final long DRIFT_PPM = 200;

  /** How long the cluster file system keeps a lock that is not refreshed. */
  public static final long LOCK_LIFETIME_MS = 120_000;

  /** The time from watchdog expiry until the host stops writing, including coarse timers. */
  public static final long RESET_MS = 2_000;

  /** With a slower watchdog little of the lock's lifetime would be left for the lease. */
  public static final int WATCHDOG_MAX_SECONDS = 28;

  /**
   * The time from {@code feedMs} until the kernel kills a process that still has the device open;
   * the process may be slightly late.
   */
  private static final long KILL_MS = 400;

  /** From the kill until the thread that has the device open has ended. */
  private static final long ENDED_MS = 500;

  /**
   * The maximum delay of the last feed after feeding has ended, if the kernel kills the process in
   * time.
   */
  public static final long KILLED_MS = KILL_MS + ENDED_MS;

  /**
   * In the compatible profile, the time from stopping the guests to the end of feeding. Proving
   * them gone takes milliseconds, but longer if storage hangs.
   */
  public static final long PROOF_MS = 10_000;

  /**
   * The corresponding time in the fast profile, where the proof may also use the whole watchdog
   * timeout after the last feed.
   */
  static final long STOP_MS = 1_000;

  /** For closing the guests' files, and the watchdog after that. */
  private static final long PROOF_MARGIN_MS = 2_000;

  /** The promise changes in steps, so that it is not rewritten whenever a guest's memory grows. */
  private static final long PROOF_STEP_MS = 5_000;

  /** A restart of one minute, the refresh before it, and the time to rejoin the cluster. */
  private static final long RESTART_MS = 75_000;

  /** A write in flight beyond the time the membership needs. */
  static final long WRITE_MS = 4_000;

  /** Corosync's token time-out, its consensus (1.2 of it) and a share for the synchronization. */
  static final long TOKENS = 3;

  /**
   * The possible feeds after the last lease check: the loop's own, and the kernel's for a killed
   * process.
   */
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
   * The timing that foreign managers expect, which rely only on the 120 s locks. With a slow
   * watchdog, feeding ends earlier.
   *
   * @param watchdogMs the watchdog's timeout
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
    return behindMultiplexer(0);
  }

  /**
   * As above, extended by up to 15 s if the failure of another node would otherwise reset this
   * host.
   *
   * @param waitMs from that failure until Corosync accepts messages again
   */
  public static Lease behindMultiplexer(long waitMs) {
    long renewMs = 5_000;
    long neededMs = renewMs + waitMs + WRITE_MS;
    long stopMs = neededMs <= 20_000 ? 15_000 : Math.min(neededMs, 30_000);
    long feedMs = stopMs + 5_000;
    long leftMs = slow(LOCK_LIFETIME_MS) - RESET_MS - feedMs - MULTIPLEXER_GRANT_MS;
    return new Lease(
        renewMs, 12_000, stopMs, feedMs, MULTIPLEXER_GRANT_MS, leftMs - leftMs % 1_000);
  }

  /**
   * The shortest lease that the watchdog and the formation of a new membership allow.
   *
   * @param feedMs as configured; increased if the membership needs more
   * @param watchdogMs the watchdog's timeout
   * @param tokenMs Corosync's token timeout in this cluster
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
   * This lease, extended so that it outlasts the wait for a quorum device's vote, during which no
   * lock can be refreshed. Otherwise the failure of one node would stop the other's guests.
   *
   * @param waitMs from the failure until the device votes
   */
  public Lease outlasting(long waitMs) {
    long stopMs = renewMs + waitMs + WRITE_MS;
    return outlasts(waitMs)
        ? this
        : new Lease(renewMs, (renewMs + stopMs) / 2, stopMs, stopMs + STOP_MS, grantMs, pauseMs);
  }

  /**
   * This lease with more frequent refreshes, if it would not outlast the wait otherwise. For a
   * lease that the lock's lifetime keeps from growing.
   */
  public Lease renewedToOutlast(long waitMs) {
    long neededMs = Math.clamp(stopGuestsMs - waitMs - WRITE_MS, Math.min(renewMs, 3_000), renewMs);
    return new Lease(neededMs, startMs, stopGuestsMs, feedMs, grantMs, pauseMs);
  }

  /** Whether the guests keep running if no lock can be refreshed for this long. */
  public boolean outlasts(long waitMs) {
    return renewMs + waitMs + WRITE_MS <= stopGuestsMs;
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

  /**
   * This lease, extended for the restart of a daemon that every refresh needs, as far as the lock's
   * lifetime allows. The limit for starts and the time for the proof are unchanged.
   */
  public Lease outlastingRestart() {
    for (long stopMs = RESTART_MS; stopMs > stopGuestsMs; stopMs -= 1_000) {
      Lease longer =
          new Lease(renewMs, startMs, stopMs, stopMs + feedMs - stopGuestsMs, grantMs, pauseMs);
      if (longer.fitsTheLock()) {
        return longer;
      }
    }
    return this;
  }

  /** A guest's start may begin. */
  public boolean mayStart(long ageMs) {
    return ageMs < startMs;
  }

  /** Whether guests that could be recovered elsewhere must be stopped now. */
  public boolean mustStopGuests(long ageMs) {
    return ageMs >= stopGuestsMs;
  }

  /** The watchdog may be fed. */
  public boolean mayFeed(long ageMs) {
    return ageMs < feedMs;
  }

  /**
   * The age at which the kernel must kill the process that has the watchdog open; empty if the
   * lease does not rely on that.
   */
  public OptionalLong killMs() {
    return pauseMs == KILLED_MS ? OptionalLong.of(feedMs + KILL_MS) : OptionalLong.empty();
  }

  /**
   * The time of the node's last possible write, from the start of its last successful refresh: the
   * end of feeding, plus the maximum delay of the last feed, plus the time that this feed grants.
   */
  public long victimEndMs() {
    return feedMs + pauseMs + grantMs;
  }

  /** Whether the node has stopped writing by the time its lock expires. */
  public boolean fitsTheLock() {
    return deadlineMs(victimEndMs()) <= LOCK_LIFETIME_MS;
  }

  /**
   * How long other nodes wait, on their own clocks, after forming a quorate membership without the
   * node.
   *
   * @param victimEndMs the node's published promise
   */
  public static long deadlineMs(long victimEndMs) {
    long trueMs = ceil(victimEndMs * MILLION, MILLION - DRIFT_PPM) + RESET_MS;
    return ceil(trueMs * (MILLION + DRIFT_PPM), MILLION);
  }

  /** The minimum that a slow clock counts while a fast clock counts this duration. */
  private static long slow(long shownMs) {
    return shownMs * (MILLION - DRIFT_PPM) / (MILLION + DRIFT_PPM);
  }

  private static long ceil(long dividend, long divisor) {
    return (dividend + divisor - 1) / divisor;
  }
}
