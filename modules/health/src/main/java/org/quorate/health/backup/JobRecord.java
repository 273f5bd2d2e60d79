package org.quorate.health.backup;

import java.time.Instant;
import java.util.Objects;
import org.quorate.model.Message;
import org.quorate.model.StoredTimes;

/**
 * One node's part in a backup job. Times are seconds since 1970, or 0 for never.
 *
 * @param schedule the job's schedule at {@code expectedSince}
 * @param expectedSince since when the enabled job has had this schedule and a guest or the cluster
 *     configuration to back up on the node
 * @param last the last run
 */
record JobRecord(String schedule, long expectedSince, Run last) {
  static final JobRecord NONE = new JobRecord("", 0, new Run(0, "", 0, 0, Message.EMPTY, 0L));

  /**
   * A run that has ended.
   *
   * @param task its UPID; empty text if it is unknown
   * @param guests how many guests it selected
   * @param failed how many of those have no new backup
   * @param error why the run as a whole failed; empty text if it came to its end
   * @param due when it was scheduled; 0 for a manual run
   */
  record Run(long end, String task, int guests, int failed, Message error, Long due) {
    Run {
      due = Objects.requireNonNullElse(due, 0L); // older files have none
    }

    /** Adds a further task of this run, or a late one of an earlier run; any other replaces it. */
    Run plus(Run next) {
      boolean clockWasSetBack = next.end < due;
      if (next.due == 0 || next.due > due || clockWasSetBack) {
        return next;
      }
      Run shown = failed > 0 || !error.isEmpty() ? this : next;
      return new Run(
          next.end, shown.task, guests + next.guests, failed + next.failed, shown.error, due);
    }
  }

  JobRecord after(Run run) {
    return new JobRecord(schedule, expectedSince, run);
  }

  /** A job that has only just been created, enabled or rescheduled has missed no run. */
  JobRecord expected(String by, long now) {
    return StoredTimes.orNever(expectedSince, Instant.ofEpochSecond(now)) != 0
            && schedule.equals(by)
        ? this
        : new JobRecord(by, now, last);
  }

  JobRecord notExpected() {
    return new JobRecord("", 0, last);
  }
}
