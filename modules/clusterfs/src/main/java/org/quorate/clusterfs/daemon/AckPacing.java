package org.quorate.clusterfs.daemon;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets acknowledgements accumulate in Corosync while this node needs none. Each member acknowledges
 * each change to all members, but only the writer's node waits for that.
 */
final class AckPacing {
  /** Short enough that the acknowledgements of 32 busy members fit into the connection's buffer. */
  static final Duration REST = Duration.ofMillis(100);

  private final BooleanSupplier needed;
  private final Duration rest;

  /** The thread that receives acknowledgements, while it is in {@link #rest}. */
  private volatile @Nullable Thread resting;

  /** Whether one came since the last rest. Resting after a heartbeat would only add a wake-up. */
  private volatile boolean received;

  /**
   * @param needed whether a request or the opening of an epoch waits for acknowledgements
   */
  AckPacing(BooleanSupplier needed, Duration rest) {
    this.needed = needed;
    this.rest = rest;
  }

  /** To be called for each acknowledgement. */
  void received() {
    received = true;
  }

  /** Delays the receiving thread until acknowledgements are needed, or for a moment at most. */
  void rest() {
    resting = Thread.currentThread();
    if (received && !needed.getAsBoolean()) {
      LockSupport.parkNanos(rest.toNanos());
    }
    resting = null;
    received = false;
  }

  /** To be called whenever acknowledgements may have become needed. */
  void check() {
    Thread thread = resting;
    if (thread != null && needed.getAsBoolean()) {
      LockSupport.unpark(thread);
    }
  }
}
