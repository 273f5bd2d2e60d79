package org.quorate.clusterfs.daemon;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Delays the first changes while the node joins its cluster. Services that start after this one
 * write immediately, and would otherwise find the node read-only.
 */
final class StartupGate {
  /** Joining takes 1 to 2 s, on a busy machine longer; a node without quorum then refuses. */
  static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration LOOK_EVERY = Duration.ofMillis(20);

  private final BooleanSupplier ready;
  private final long untilNanos;
  private volatile boolean over;

  StartupGate(BooleanSupplier ready, Duration patience) {
    this.ready = ready;
    this.untilNanos = System.nanoTime() + patience.toNanos();
  }

  /** Returns immediately once the node has been ready, or the timeout has expired. */
  void await() {
    while (!over) {
      over = ready.getAsBoolean() || System.nanoTime() - untilNanos >= 0;
      if (!over) {
        try {
          Thread.sleep(LOOK_EVERY);
        } catch (InterruptedException stop) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }
  }
}
