package org.quorate.testing.runner;

import java.util.List;
import java.util.Optional;

/** Decides which job starts next. Together, the jobs leave some processor time unused. */
record Schedule(int processors) {
  private static final double USABLE = 0.95;

  /** A job may take this much longer than its last run. */
  static final double MARGIN = 1.15;

  /**
   * @param load in processors, as far as it is known now
   */
  record Busy(Job job, double load) {}

  /**
   * @param waiting in the order of the {@link Plan}
   * @param secondsLeft of the budget
   */
  Optional<Job> next(List<Job> waiting, List<Busy> running, double secondsLeft) {
    Standing blocked = Standing.CURRENT;
    for (Job job : waiting) {
      if (job.standing().compareTo(blocked) > 0) {
        break; // or a heavy job would never get its turn
      }
      if (job.seconds() * MARGIN > secondsLeft) {
        continue;
      }
      boolean conflict = running.stream().anyMatch(busy -> busy.job().conflictsWith(job));
      if (!conflict && hasRoom(job, running)) {
        return Optional.of(job);
      }
      if (!conflict || job.kind() == Kind.ALONE) {
        blocked = job.standing();
      }
    }
    return Optional.empty();
  }

  private boolean hasRoom(Job job, List<Busy> running) {
    if (job.kind() == Kind.COMPUTE
        && running.stream().allMatch(busy -> busy.job().kind() == Kind.COMPUTE)) {
      return running.size() < processors;
    }
    if (running.stream().anyMatch(busy -> busy.job().starves(job) || job.starves(busy.job()))) {
      return false;
    }
    double load = running.stream().mapToDouble(Busy::load).sum() + job.load();
    return running.isEmpty() || load <= processors * USABLE + 1e-9;
  }
}
