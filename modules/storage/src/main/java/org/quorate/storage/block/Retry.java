package org.quorate.storage.block;

import java.io.IOException;
import java.time.Duration;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.io.ErrorText;

/**
 * Repeats a command that fails while another process has the volume open for a moment.
 *
 * @param busy part of the error message that marks such a failure
 * @param limit after which the volume counts as really in use
 */
record Retry(String busy, Duration limit, Duration pause) {
  /** Not ended by an interrupt, because stopped tasks clean up this way. */
  void run(Uninterruptible.Action command) throws IOException {
    Uninterruptible.run(() -> {
      long start = System.nanoTime();
      while (true) {
        try {
          command.run();
          return;
        } catch (IOException failed) {
          if (!ErrorText.describe(failed).contains(busy)
              || System.nanoTime() - start > limit.toNanos()) {
            throw failed;
          }
        }
        Thread.sleep(pause);
      }
    });
  }
}
