package org.quorate.tree.replication;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.quorate.model.CalendarEvent;

/**
 * What determines, besides its job's schedule, when a recovery point should have been replaced.
 *
 * @param seconds how long its sync took
 * @param zone in which the guest's node reads the schedule
 */
public record SyncTiming(long seconds, ZoneId zone) {
  /** A sync waits for a free slot, and for short operations on its guest. */
  private static final Duration MIN_GRACE = Duration.ofMinutes(2);

  /** Two retries of a failed sync. */
  private static final Duration MAX_GRACE = Duration.ofMinutes(15);

  /** For a point that has none. */
  static SyncTiming assumed() {
    return new SyncTiming(0, ZoneId.systemDefault());
  }

  /**
   * When the point is overdue: the next sync was due, has had as long as this one, and is late by a
   * further interval of the schedule, within the limits of the grace period.
   *
   * @param takenSeconds the time of the point; the result is on the same clock
   */
  long overdueSeconds(CalendarEvent schedule, long takenSeconds) {
    Instant taken = Instant.ofEpochSecond(Math.min(takenSeconds, Integer.MAX_VALUE * 100L));
    Optional<Instant> due = schedule.after(taken, zone);
    long interval =
        due.flatMap(next -> schedule.after(next, zone).map(then -> Duration.between(next, then)))
            .orElse(MAX_GRACE)
            .toSeconds();
    long begins = Math.max(due.orElse(taken).getEpochSecond(), takenSeconds + seconds);
    return begins + seconds + Math.clamp(interval, MIN_GRACE.toSeconds(), MAX_GRACE.toSeconds());
  }
}
