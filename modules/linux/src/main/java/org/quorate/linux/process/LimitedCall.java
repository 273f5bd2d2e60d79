package org.quorate.linux.process;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.model.io.ErrorText;

/** Limits the wait for a system call that a storage can block and that cannot be interrupted. */
public final class LimitedCall {
  private LimitedCall() {}

  /** Work that may never return. */
  @FunctionalInterface
  public interface Work {
    void run() throws IOException;
  }

  /**
   * Runs the work on a thread of its own.
   *
   * @throws TimeoutException if it has not ended within the limit; it then continues
   */
  public static void run(String threadName, Duration limit, Work work)
      throws IOException, InterruptedException, TimeoutException {
    FutureTask<Boolean> call =
        new FutureTask<>(() -> {
          work.run();
          return true;
        });
    Thread.ofPlatform().daemon().name(threadName).start(call);
    try {
      var unused = call.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw new IOException(
          ErrorText.describe(requireNonNullElse(failed.getCause(), failed)), failed);
    }
  }
}
