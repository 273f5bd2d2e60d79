package org.quorate.health.backup;

/**
 * One node's part in a backup job. Times are seconds since 1970, or 0 for never.
 *
 * @param schedule the job's schedule at {@code expectedSince}
 * @param expectedSince since when the enabled job has had this schedule and a guest on the node
 * @param last the last run
 */
record JobRecord(String schedule, long expectedSince, Run last) {
  static final JobRecord NONE = new JobRecord("", 0, new Run(0, "", 0, 0, ""));

  /**
   * A run that has ended.
   *
   * @param task its UPID; empty text if it is unknown
   * @param guests how many guests it selected
   * @param failed how many of those have no new backup
   * @param error why the run as a whole failed; empty text if it came to its end
   */
  record Run(long end, String task, int guests, int failed, String error) {}

  JobRecord after(Run run) {
    return new JobRecord(schedule, expectedSince, run);
  }

  /** A job that has only just been created, enabled or rescheduled has missed no run. */
  JobRecord expected(String by, long now) {
    return expectedSince != 0 && schedule.equals(by) ? this : new JobRecord(by, now, last);
  }

  JobRecord notExpected() {
    return new JobRecord("", 0, last);
  }
}
