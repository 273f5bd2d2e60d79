package org.quorate.api.daemon;

import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loop of a thread that checks something periodically. */
final class Polling {
  private static final Logger LOG = LoggerFactory.getLogger(Polling.class);

  /** One check; one that fails is repeated after the period. */
  interface Check {
    void run() throws IOException, InterruptedException;
  }

  private Polling() {}

  /**
   * Waits and checks until the thread is interrupted.
   *
   * @param failure logged when a check fails
   */
  static void every(Duration period, String failure, Check check) {
    try {
      while (true) {
        Thread.sleep(period);
        try {
          check.run();
        } catch (IOException | RuntimeException again) {
          LOG.debug("{}", failure, again);
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
