package org.quorate.ha.round;

import java.time.Duration;

/**
 * Exponential back-off for a node that acquired a lock but could not use it, for example without a
 * watchdog. Each attempt causes two changes of {@code /etc/pve} that wake every node.
 */
final class LockBackoff {
  static final Duration FIRST = Duration.ofSeconds(1);
  static final Duration LONGEST = Duration.ofMinutes(2);

  /** No attempt is made before this time; each failure extends it. */
  private long untilMs = Long.MIN_VALUE;

  /** The back-off after the next failure: doubled by each failure, reset by a success. */
  private Duration pause = FIRST;

  /**
   * Records that the lock could not be used.
   *
   * @param nowMs on a monotonic clock
   */
  void failed(long nowMs) {
    untilMs = nowMs + pause.toMillis();
    Duration twice = pause.multipliedBy(2);
    pause = twice.compareTo(LONGEST) > 0 ? LONGEST : twice;
  }

  /** Resets the back-off, because the lock is in use. */
  void over() {
    pause = FIRST;
  }

  boolean isOn(long nowMs) {
    return nowMs < untilMs;
  }
}
