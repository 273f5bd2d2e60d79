package org.quorate.operations.tasks;

import org.quorate.model.UserId;

/** Carries the context of the request that starts a task over to the task's thread. */
@FunctionalInterface
public interface TaskScope {
  /** Carries nothing over. */
  TaskScope NONE = (user, body) -> body;

  /** Called in the thread that starts the task; the result runs in the task's thread. */
  Runnable around(UserId user, Runnable body);
}
