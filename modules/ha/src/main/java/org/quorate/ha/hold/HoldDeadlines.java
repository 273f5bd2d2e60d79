package org.quorate.ha.hold;

import org.quorate.fencing.lease.Lease;

/**
 * Divides the time from the end of the lease until the watchdog fires among the ways to prove that
 * a guest cannot write. All times count from the beginning of the hold.
 *
 * @param pauseMs until then a guest may take to pause in an orderly way
 * @param blockMs from then on, the routes of writes that have not drained are blocked, unless the
 *     drain makes progress
 * @param killMs from then on, a guest without a proof is killed, which may still spare the host
 */
public record HoldDeadlines(long pauseMs, long blockMs, long killMs) {
  /** More than the default lease leaves is reserved for freeing the memory of large guests. */
  private static final long AVAILABLE_MAX_MS = 11_000;

  public static HoldDeadlines of(Lease lease) {
    long availableMs =
        Math.min(AVAILABLE_MAX_MS, lease.feedMs() - lease.stopGuestsMs() + lease.grantMs());
    return new HoldDeadlines(availableMs * 3 / 11, availableMs * 4 / 11, availableMs * 7 / 11);
  }

  /** From then on the progress of a drain is measured, so that it is known at {@link #blockMs}. */
  public long measureMs() {
    return blockMs / 2;
  }

  /**
   * The deadlines of a guest whose drain last made progress at this time. A barrier stalls every
   * user of the storage, so such a drain may use the time until the kill. The kill then waits for
   * the barrier, which still leaves more than a fifth of the time until the watchdog fires.
   */
  public HoldDeadlines afterProgress(long progressMs) {
    long marginMs = (killMs - blockMs) / 2;
    long laterMs = Math.clamp(progressMs + marginMs, blockMs, killMs);
    return new HoldDeadlines(pauseMs, laterMs, Math.max(killMs, laterMs + marginMs));
  }
}
