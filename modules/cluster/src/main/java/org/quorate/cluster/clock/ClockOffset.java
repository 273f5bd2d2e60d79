package org.quorate.cluster.clock;

import java.time.Duration;
import java.util.Locale;

/**
 * How far another clock is ahead of this one, as a question and its answer tell.
 *
 * @param aheadMs the best guess; negative when it is behind
 * @param errorMs the truth is no further from the guess than this
 */
public record ClockOffset(long aheadMs, long errorMs) {
  /** Logs of several nodes can no longer be read side by side. */
  public static final Duration WARNING = Duration.ofSeconds(1);

  /** Tickets, certificates and the ages of locks begin to be misjudged. */
  public static final Duration ERROR = Duration.ofSeconds(10);

  /** What is to be made of an offset. */
  public enum Level {
    OK,
    WARNING,
    ERROR;

    /** As the API tells it. */
    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The other clock was read at some moment between question and answer.
   *
   * @param askedMs this clock when the question was sent
   * @param tookMs until the answer was there
   * @param theirsMs what the answer says
   * @param coarseMs how much later than that it may have been: 1000 where it tells whole seconds
   */
  public static ClockOffset measured(long askedMs, long tookMs, long theirsMs, long coarseMs) {
    long spread = tookMs + coarseMs;
    return new ClockOffset(theirsMs + coarseMs / 2 - askedMs - tookMs / 2, spread / 2 + spread % 2);
  }

  /** Judges only what is sure: a slow answer is no wrong clock. */
  public Level level() {
    long sure = Math.abs(aheadMs) - errorMs;
    return sure > ERROR.toMillis()
        ? Level.ERROR
        : sure > WARNING.toMillis() ? Level.WARNING : Level.OK;
  }

  /** The more exact of two. */
  public ClockOffset orBetter(ClockOffset other) {
    return other.errorMs() < errorMs ? other : this;
  }

  /** For example {@code 12.3 s ahead of node2's}. */
  public String than(String other) {
    return String.format(
        Locale.ROOT,
        "%.1f s %s %s",
        Math.abs(aheadMs) / 1000.0,
        aheadMs < 0 ? "behind" : "ahead of",
        other);
  }
}
