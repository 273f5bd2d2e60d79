package org.quorate.model.process;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Short work that is not left half done when its task is stopped: an interrupt would close the
 * connections it uses and end its programs. It shows when the work is over.
 */
public final class Uninterruptible {
  /** What is done. */
  @FunctionalInterface
  public interface Work<T> {
    T run() throws IOException, InterruptedException;
  }

  /** What is done, without a result. */
  @FunctionalInterface
  public interface Action {
    void run() throws IOException, InterruptedException;
  }

  private Uninterruptible() {}

  /** As {@link #get}. */
  public static void run(Action work) throws IOException {
    var done =
        get(
            () -> {
              work.run();
              return true;
            });
  }

  /** Does the work on a thread of its own, which nobody interrupts, and waits for its end. */
  public static <T> T get(Work<T> work) throws IOException {
    return get(Thread.ofVirtual(), work);
  }

  /** The same on a thread of that kind. */
  public static <T> T get(Thread.Builder kind, Work<T> work) throws IOException {
    FutureTask<T> task = new FutureTask<>(work::run);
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
        default -> throw new IOException(String.valueOf(why.getMessage()), why);
      }
    }
  }
}
