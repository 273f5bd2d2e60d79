package org.quorate.operations.tasks;

import java.util.Optional;
import org.quorate.model.Upid;

/** The task that the calling thread works for. The journal stores it in each new record. */
public final class CurrentTask {
  private static final ScopedValue<Upid> TASK = ScopedValue.newInstance();

  private CurrentTask() {}

  /** Empty outside of a task. */
  public static Optional<Upid> upid() {
    return TASK.isBound() ? Optional.of(TASK.get()) : Optional.empty();
  }

  /** Runs {@code work} in this thread as part of {@code task}. */
  public static void run(Upid task, Runnable work) {
    ScopedValue.where(TASK, task).run(work);
  }

  /** Returns work that belongs to the current task, whichever thread runs it. */
  public static Runnable inherited(Runnable work) {
    return upid().<Runnable>map(task -> () -> run(task, work)).orElse(work);
  }
}
