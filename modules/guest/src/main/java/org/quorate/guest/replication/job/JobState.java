package org.quorate.guest.replication.job;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a job did on this node; times in seconds since 1970.
 *
 * @param lastSync the moment that its last whole copy shows; 0 for none
 * @param lastTry when it last began
 * @param duration of the last whole copy, in seconds
 * @param failures in a row since then
 * @param error the last one; empty when there was none
 * @param wanted whether somebody asked for a copy now
 * @param subject the identity of the guest and the target that all this is about; null in the
 *     states of earlier releases
 */
public record JobState(
    long lastSync,
    long lastTry,
    double duration,
    int failures,
    String error,
    boolean wanted,
    @Nullable String subject) {
  static final JobState NEW = new JobState(0, 0, 0, 0, "", false, "");

  /** After that many failures in a row the pause grows no more. */
  private static final int SHORT_PAUSES = 3;

  /** What is done with a guest takes seconds or hours. */
  public static final int PASSED_SECONDS = 20;

  private static final int PAUSE_SECONDS = 5 * 60;
  private static final int LONG_PAUSE_SECONDS = 30 * 60;

  JobState about(String other) {
    return new JobState(lastSync, lastTry, duration, failures, error, wanted, other);
  }

  JobState begun(long now) {
    return new JobState(lastSync, now, duration, failures, error, false, subject);
  }

  JobState done(long moment, double seconds) {
    return new JobState(moment, lastTry, seconds, 0, "", wanted, subject);
  }

  /** Something else was done with the guest: it is tried again soon. */
  JobState passed() {
    return new JobState(lastSync, lastTry, duration, failures, error, true, subject);
  }

  JobState failed(String why) {
    return new JobState(lastSync, lastTry, duration, failures + 1, why, wanted, subject);
  }

  /** The target is away: the copy goes there soon after it is back, however often it was tried. */
  JobState away(String why) {
    return new JobState(lastSync, lastTry, duration, Math.max(1, failures), why, true, subject);
  }

  /** Somebody wants it now. */
  JobState now() {
    return new JobState(lastSync, 0, duration, failures, error, true, subject);
  }

  /** When a job that failed is tried again: later each time, but not for ever later. */
  long retry() {
    return lastTry + (failures > SHORT_PAUSES ? LONG_PAUSE_SECONDS : failures * PAUSE_SECONDS);
  }

  /** As clients know it. */
  void into(Map<String, Object> row) {
    row.put("last_sync", lastSync);
    row.put("last_try", lastTry);
    row.put("duration", duration);
    row.put("fail_count", failures);
    if (!error.isEmpty()) {
      row.put("error", error);
    }
  }
}
