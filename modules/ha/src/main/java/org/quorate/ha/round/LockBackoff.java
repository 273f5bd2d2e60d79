package org.quorate.ha.round;

import java.time.Duration;

/**
 * A node that had a lock and could not use it, for example without a watchdog, leaves it alone for
 * a while, longer each time: each attempt is two changes of {@code /etc/pve} that wake every node.
 */
final class LockBackoff {
  static final Duration FIRST = Duration.ofSeconds(1);
  static final Duration LONGEST = Duration.ofMinutes(2);

  /** No attempt before this time; each failure moves it. */
  private long untilMs = Long.MIN_VALUE;

  /**
   * How long the next failure makes the node wait: doubled by each, back to the first by success.
   */
  private Duration pause = FIRST;

  /**
   * The lock was of no use.
   *
   * @param nowMs on a monotonic clock
   */
  void failed(long nowMs) {
    untilMs = nowMs + pause.toMillis();
    Duration twice = pause.multipliedBy(2);
    pause = twice.compareTo(LONGEST) > 0 ? LONGEST : twice;
  }

  /** The lock is used. */
  void over() {
    pause = FIRST;
  }

  boolean isOn(long nowMs) {
    return nowMs < untilMs;
  }
}
