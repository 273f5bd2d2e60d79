package org.quorate.operations.schedule;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.quorate.linux.process.Deadline;

/**
 * The wait of a deferrable job for the end of urgent work.
 *
 * @param limit for each run, so that urgent work that hangs only slows the job down
 */
record Deferral(BooleanSupplier urgentWork, Duration limit) {
  /** Outlasts the starts of some dozen guests, and is small against a node report's lifetime. */
  static final Duration MAX = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(250);

  void await() throws InterruptedException {
    Deadline deadline = Deadline.after(limit);
    while (urgentWork.getAsBoolean() && !deadline.hasPassed()) {
      Thread.sleep(POLL);
    }
  }
}
