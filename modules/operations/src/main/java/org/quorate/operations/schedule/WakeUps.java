package org.quorate.operations.schedule;

import java.time.Duration;

/**
 * Lets periodic jobs start at the same moments, also on different nodes. A short job that wakes an
 * idle CPU, with cold caches, costs three times as much as one that follows another.
 */
final class WakeUps {
  /** Leaves a job with an interval of one second 50 ms to finish in time for the next moment. */
  private static final long SPACING_MILLIS = 1050;

  /** Most intervals are multiples of five seconds, and those use only every fifth moment. */
  private static final int COARSE = 5;

  private WakeUps() {}

  /** Extends an interval towards the next common moment, by at most a tenth. */
  static Duration aligned(Duration interval, long wallMillis) {
    long millis = interval.toMillis();
    long spacing = SPACING_MILLIS * (interval.toSeconds() % COARSE == 0 ? COARSE : 1);
    long missing = Math.floorMod(-(wallMillis + millis), spacing);
    return interval.toSeconds() < 1
        ? interval
        : interval.plusMillis(Math.min(missing, millis / 10));
  }
}
