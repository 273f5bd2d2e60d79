package org.quorate.ha.hold.driver;

import java.io.IOException;
import org.quorate.ha.hold.HoldDeadlines;
import org.quorate.model.ServiceId;

/**
 * Measures whether the storage takes a guest's writes, from the end of one lease. A measurement
 * that fails or is late shows no progress, and so delays nothing. Thread-safe.
 */
final class DrainProgress {
  /** Keepalives and the requests of readers stay below this. */
  static final long BYTES_MIN = 256 << 10;

  private static final long EVERY_MS = 400;

  /** Returns what the storage has acknowledged so far. */
  @FunctionalInterface
  interface Counter {
    long bytes() throws IOException, InterruptedException;
  }

  private final BackgroundStep step;
  private final Counter counter;

  /** When the next measurement is due. */
  private long dueMs;

  /** The result of the last measurement; the maximum until there is one. */
  private long bytes = Long.MAX_VALUE;

  /** When the last measurement began that showed progress. */
  private long progressMs;

  DrainProgress(ServiceId guest, Counter counter) {
    this.step = new BackgroundStep(guest);
    this.counter = counter;
  }

  /**
   * The guest's deadlines, by what was measured so far. Starts a measurement if one is due.
   *
   * @param overdueMs since the end of the lease
   */
  synchronized HoldDeadlines deadlines(HoldDeadlines usual, long overdueMs) {
    HoldDeadlines own = usual.afterProgress(progressMs);
    if (overdueMs >= Math.max(dueMs, usual.measureMs()) && overdueMs < own.blockMs()) {
      dueMs = overdueMs + EVERY_MS;
      step.start("measure the progress of its writes", () -> note(counter.bytes(), overdueMs));
    }
    return own;
  }

  private synchronized void note(long now, long beganMs) {
    if (now - BYTES_MIN >= bytes) {
      progressMs = beganMs;
    }
    bytes = now;
  }
}
