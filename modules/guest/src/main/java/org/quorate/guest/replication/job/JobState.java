package org.quorate.guest.replication.job;

import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * The state of a job on this node; times in seconds since 1970.
 *
 * @param lastSync the recovery point of its last complete sync; 0 for none
 * @param lastTry when it last began
 * @param duration of the last complete sync, in seconds
 * @param failures consecutive failures since then
 * @param error the last error; empty if there was none
 * @param wanted whether an immediate sync was requested
 * @param subject the identity of the guest and the target that this state refers to; null in the
 *     states of 0.2.0
 */
public record JobState(
    long lastSync,
    long lastTry,
    double duration,
    int failures,
    Message error,
    boolean wanted,
    @Nullable String subject) {
  static final JobState NEW = new JobState(0, 0, 0, 0, Message.EMPTY, false, "");

  /** The retry delay stops growing after this many consecutive failures. */
  private static final int SHORT_PAUSES = 3;

  /** The retry delay for a busy guest, whose operation may take seconds or hours. */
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
    return new JobState(moment, lastTry, seconds, 0, Message.EMPTY, wanted, subject);
  }

  /** The guest was busy with another operation: the job is retried soon. */
  JobState passed() {
    return new JobState(lastSync, lastTry, duration, failures, error, true, subject);
  }

  JobState failed(Message why) {
    return new JobState(lastSync, lastTry, duration, failures + 1, why, wanted, subject);
  }

  /**
   * The target is offline: the sync runs soon after it returns, regardless of the number of
   * attempts.
   */
  JobState away(Message why) {
    return new JobState(lastSync, lastTry, duration, Math.max(1, failures), why, true, subject);
  }

  /** An immediate sync was requested. */
  JobState now() {
    return new JobState(lastSync, 0, duration, failures, error, true, subject);
  }

  /** When a failed job is retried; the delay grows up to a limit. */
  long retry() {
    return lastTry + (failures > SHORT_PAUSES ? LONG_PAUSE_SECONDS : failures * PAUSE_SECONDS);
  }
}
