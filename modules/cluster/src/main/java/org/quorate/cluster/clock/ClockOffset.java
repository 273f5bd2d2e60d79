package org.quorate.cluster.clock;

import java.time.Duration;
import java.util.Locale;

/**
 * The offset of another clock, measured by one request and its response.
 *
 * @param aheadMs the estimate; negative if the other clock is behind
 * @param errorMs the maximum error of the estimate
 */
public record ClockOffset(long aheadMs, long errorMs) {
  /** Logs of several nodes can no longer be read side by side. */
  public static final Duration WARNING = Duration.ofSeconds(1);

  /** Tickets, certificates and the ages of locks begin to be misjudged. */
  public static final Duration ERROR = Duration.ofSeconds(10);

  /** The severity of an offset. */
  public enum Level {
    OK,
    WARNING,
    ERROR;

    /** The name in the API. */
    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Estimates the offset; the other clock was read between request and response.
   *
   * @param askedMs the local time when the request was sent
   * @param tookMs the round-trip time
   * @param theirsMs the time in the response
   * @param coarseMs the resolution of that time: 1000 for whole seconds
   */
  public static ClockOffset measured(long askedMs, long tookMs, long theirsMs, long coarseMs) {
    long spread = tookMs + coarseMs;
    return new ClockOffset(theirsMs + coarseMs / 2 - askedMs - tookMs / 2, spread / 2 + spread % 2);
  }

  /** Rates only the offset beyond the error bound: a slow response is not a wrong clock. */
  public Level level() {
    long sure = Math.abs(aheadMs) - errorMs;
    return sure > ERROR.toMillis()
        ? Level.ERROR
        : sure > WARNING.toMillis() ? Level.WARNING : Level.OK;
  }

  /** The more precise of two measurements. */
  public ClockOffset orBetter(ClockOffset other) {
    return other.errorMs() < errorMs ? other : this;
  }
}
