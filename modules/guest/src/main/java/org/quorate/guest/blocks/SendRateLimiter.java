package org.quorate.guest.blocks;

import java.util.concurrent.TimeUnit;

/** When the next bytes may go, so that no more than a number of them go in a second. */
final class SendRateLimiter {
  /** What was not used before that long is lost: a pause is followed by no flood. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long bytesPerSecond;

  /** When all that went before is paid for; moves on with each call. */
  private long free;

  SendRateLimiter(long bytesPerSecond, long now) {
    this.bytesPerSecond = bytesPerSecond;
    this.free = now;
  }

  /**
   * Nanoseconds to wait before these are sent.
   *
   * @param now of a clock that only goes forward, in nanoseconds
   */
  synchronized long pause(int bytes, long now) {
    if (now - free > BURST_NANOS) {
      free = now - BURST_NANOS;
    }
    free += (long) (bytes * 1e9 / bytesPerSecond);
    return Math.max(0, free - now);
  }
}
