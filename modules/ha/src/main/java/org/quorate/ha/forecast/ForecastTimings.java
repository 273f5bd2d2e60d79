package org.quorate.ha.forecast;

/**
 * The durations assumed by a forecast, in milliseconds.
 *
 * @param roundMs the interval between a daemon's idle rounds
 * @param reactionMs from a change to the round that handles it; the round interval if daemons do
 *     not watch for changes
 * @param proofMs from a node failure until its fence device proves it off
 * @param everyNodeProven nodes without a fence device are proven off too, for untimed simulations
 * @param startMs from a guest's start until it runs
 * @param stopMs a guest's shutdown
 * @param moveMs a live migration
 * @param readyMs from when a guest runs until it passes its readiness probe
 */
public record ForecastTimings(
    long roundMs,
    long reactionMs,
    long proofMs,
    boolean everyNodeProven,
    long startMs,
    long stopMs,
    long moveMs,
    long readyMs) {
  /** A lock may be acquired this long after its holder's last refresh. */
  static final long LOCK_LIFETIME_MS = 120_000;

  /** A small server's operating system and services are up by then. */
  static final long READY_MS = 30_000;

  /** All daemons are Quorate's, which react to changes immediately. */
  public static final ForecastTimings WATCHING =
      new ForecastTimings(10_000, 200, 3_000, false, 5_000, 20_000, 20_000, READY_MS);

  /** A foreign daemon takes part, so only periodic rounds count. */
  public static final ForecastTimings ROUNDS =
      new ForecastTimings(10_000, 10_000, 3_000, false, 5_000, 20_000, 20_000, READY_MS);

  /** No delays, to compute the final placement without timings. */
  public static final ForecastTimings AT_ONCE = new ForecastTimings(10_000, 1, 1, true, 1, 1, 1, 0);
}
