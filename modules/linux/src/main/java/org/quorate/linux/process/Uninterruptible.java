package org.quorate.linux.process;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.quorate.model.io.ErrorText;

/**
 * Runs short work that must complete even if its task is stopped. An interrupt would close its
 * connections and kill its programs, so it is delivered afterwards.
 */
public final class Uninterruptible {
  /** Work with a result. */
  @FunctionalInterface
  public interface Work<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Work without a result. */
  @FunctionalInterface
  public interface Action {
    void run() throws IOException, InterruptedException;
  }

  private Uninterruptible() {}

  /** As {@link #get}. */
  public static void run(Action work) throws IOException {
    var done =
        get(() -> {
          work.run();
          return true;
        });
  }

  /** Runs the work on a separate thread that is never interrupted, and waits for it. */
  public static <T> T get(Work<T> work) throws IOException {
    return get(Thread.ofVirtual(), work);
  }

  /** The same on a thread of that kind. */
  public static <T> T get(Thread.Builder kind, Work<T> work) throws IOException {
    FutureTask<T> task = new FutureTask<>(OperationGuard.inherited(work::run));
    kind.name(Thread.currentThread().getName()).start(task);
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return resultOf(task);
        } catch (InterruptedException later) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Waits for work on another thread, and throws what that threw. */
  public static <T> T resultOf(Future<T> work) throws IOException, InterruptedException {
    try {
      return work.get();
    } catch (ExecutionException failed) {
      Throwable why = Objects.requireNonNull(failed.getCause());
      switch (why) {
        case IOException known -> throw known;
        case RuntimeException known -> throw known;
        default -> throw new IOException(ErrorText.describe(why), why);
      }
    }
  }
}
