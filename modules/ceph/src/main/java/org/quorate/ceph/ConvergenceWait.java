package org.quorate.ceph;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.model.Progress;

/** Waits a limited time for Ceph to converge after a change, which takes some seconds. */
final class ConvergenceWait {
  private static final int LOOKS = 30;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private ConvergenceWait() {}

  /** Queries Ceph. */
  @FunctionalInterface
  interface Reading<T> {
    T read() throws IOException;
  }

  /** Describes what is still pending; empty when there is nothing to wait for. */
  @FunctionalInterface
  interface Missing<T> {
    Optional<String> in(T facts) throws IOException;
  }

  /** Returns the last reading, once nothing is pending or the wait has timed out. */
  static <T> T await(Reading<T> reading, Missing<T> missing, Progress progress) throws IOException {
    T facts = reading.read();
    try {
      for (int looks = 0; looks < LOOKS; looks++) {
        Optional<String> what = missing.in(facts);
        if (what.isEmpty()) {
          break;
        }
        if (looks == 0) {
          progress.line("waiting for " + what.get());
        }
        Thread.sleep(PAUSE);
        facts = reading.read();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return facts;
  }
}
