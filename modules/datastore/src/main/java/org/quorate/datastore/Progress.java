package org.quorate.datastore;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;

/** The progress lines of a long job, and the points at which it can be stopped. */
final class Progress {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private final Consumer<String> log;

  /** When the last line was written. */
  private long lastNanos = System.nanoTime();

  Progress(Consumer<String> log) {
    this.log = log;
  }

  void line(String text) {
    lastNanos = System.nanoTime();
    log.accept(text);
  }

  void step(String what, long done, long total) throws InterruptedIOException {
    checkInterrupt();
    if (System.nanoTime() - lastNanos > INTERVAL.toNanos()) {
      line(what + ": " + 100 * done / total + "%");
    }
  }

  static void checkInterrupt() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
  }
}
