package org.quorate.model;

import java.time.Duration;
import java.time.Instant;

/** Judges the times in records, any of which may come from a wrong clock. */
public final class StoredTimes {
  /** More than the clocks of working nodes differ. */
  private static final Duration MAX_SKEW = Duration.ofMinutes(5);

  private StoredTimes() {}

  /** Whether an event's time, in seconds since 1970, is still to come; its age is then unknown. */
  public static boolean isFuture(long seconds, Instant now) {
    return seconds > now.plus(MAX_SKEW).getEpochSecond();
  }

  /** The time, or 0 for one that {@link #isFuture}, so that it postpones nothing. */
  public static long orNever(long seconds, Instant now) {
    return isFuture(seconds, now) ? 0 : seconds;
  }
}
