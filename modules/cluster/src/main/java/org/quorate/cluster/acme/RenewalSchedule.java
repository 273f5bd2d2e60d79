package org.quorate.cluster.acme;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** When a certificate with this validity is renewed. */
public record RenewalSchedule(Instant notBefore, Instant notAfter) {
  private static final Duration WINDOW_MAX = Duration.ofDays(30);

  /** Doubled after each failure; that stays below the usual limit of five failures an hour. */
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(15);

  private static final Duration PAUSE_MIN = Duration.ofSeconds(5);
  private static final Duration PAUSE_MAX = Duration.ofDays(1);
  private static final int ATTEMPTS_MIN = 8;
  private static final int DOUBLINGS_MAX = 10;

  /** The time before the expiry in which it is renewed: a third of its life, at most 30 days. */
  public Duration window() {
    return Collections.min(List.of(WINDOW_MAX, Duration.between(notBefore, notAfter).dividedBy(3)));
  }

  Instant due() {
    return notAfter.minus(window());
  }

  /**
   * The time of the next attempt. The longest pause follows a success or a crash, so that neither a
   * wrong clock nor a restarting daemon exhausts the CA's rate limits.
   */
  Instant next(RenewalAttempt last, Instant now) {
    long pause =
        Math.clamp(
            window().toSeconds() / ATTEMPTS_MIN, PAUSE_MIN.toSeconds(), PAUSE_MAX.toSeconds());
    if (last.failures() > 0) {
      pause =
          Math.min(pause, FIRST_PAUSE.toSeconds() << Math.min(last.failures() - 1, DOUBLINGS_MAX));
    }
    boolean clockWentBack = last.time() > now.getEpochSecond() + pause;
    return clockWentBack
        ? due()
        : Instant.ofEpochSecond(Math.max(due().getEpochSecond(), last.time() + pause));
  }
}
