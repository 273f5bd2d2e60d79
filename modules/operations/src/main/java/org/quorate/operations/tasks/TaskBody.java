package org.quorate.operations.tasks;

import org.quorate.model.Progress;

/** What a task does. */
@FunctionalInterface
public interface TaskBody {
  /**
   * Does the work; returning is "OK" (or "WARNINGS: n" after {@link Progress#warn}), an exception's
   * message is the task's error. Stopping a task interrupts the thread.
   */
  void run(Progress log) throws Exception;
}
