package org.quorate.api;

import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.model.UserId;

/** Attributes changes in {@code /etc/pve} to a user. */
@FunctionalInterface
public interface ChangeAttributor {
  /** Attributes changes to nobody. */
  ChangeAttributor NOBODY = (user, work) -> work.run();

  /** Runs the work in the current thread, a platform thread. */
  void run(UserId user, Runnable work);

  /** Runs the work in its own thread and waits for it; an interrupt is passed on. */
  default <T extends @Nullable Object> T call(UserId user, Supplier<T> work) {
    FutureTask<T> task = new FutureTask<>(work::get);
    Thread thread = Thread.ofPlatform().daemon().name("change").start(() -> surely(user, task));
    return OwnThread.await(thread, task);
  }

  /** Always completes the work's result for its waiter, even if the attribution fails. */
  private void surely(UserId user, FutureTask<?> task) {
    try {
      run(user, task);
    } finally {
      task.run(); // nothing when it ran
    }
  }
}
