package org.quorate.api;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs work on another kind of thread and waits for it; an interrupt is passed on. */
public final class OwnThread {
  private OwnThread() {}

  public static <T extends @Nullable Object> T call(Thread.Builder kind, Supplier<T> work) {
    FutureTask<T> task = new FutureTask<>(work::get);
    return await(kind.start(task), task);
  }

  static <T extends @Nullable Object> T await(Thread thread, FutureTask<T> task) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return task.get();
        } catch (InterruptedException stop) {
          interrupted = true;
          thread.interrupt();
        }
      }
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case RuntimeException cause -> throw cause;
        case Error cause -> throw cause;
        case null, default -> throw new IllegalStateException(failed);
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
