package org.quorate.ha.probe;

import java.util.Optional;
import org.quorate.ha.readiness.ProbeUrls;
import org.quorate.model.ServiceId;

/**
 * A probed guest's health as last published by its node; times are wall clock seconds.
 *
 * @param state of {@link HealthState}, or of a later version
 * @param strikes consecutive failed probes
 * @param answered it has responded on its node since this probe was configured
 * @param check the probe's target
 * @param dueSeconds when the next probe is due
 * @param failed the last failed probe, even if the guest responds again
 * @param reason why actions are suppressed or it is being relocated; empty otherwise
 */
public record PublishedHealth(
    ServiceId sid,
    String state,
    int strikes,
    boolean answered,
    String check,
    long sinceSeconds,
    long dueSeconds,
    Optional<Failure> failed,
    String reason) {
  /** Longer reasons are truncated, because all guests of a node share one status value. */
  private static final int WHY_MAX = 200;

  public PublishedHealth {
    reason = ProbeUrls.maskedSentence(reason);
  }

  /** A failed probe. */
  public record Failure(long wallSeconds, String why) {
    public Failure {
      why = ProbeUrls.maskedSentence(why).replaceAll("[\\p{Cntrl}\\s]+", " ").strip();
      why = why.length() <= WHY_MAX ? why : why.substring(0, WHY_MAX) + " …";
    }
  }

  public boolean isHealthy() {
    return state.equals(HealthState.HEALTHY.text());
  }

  /** {@code suspect, 2 strikes, next look in 18 s; last failure 2 s ago: connection refused}. */
  public String sentence(long nowSeconds) {
    StringBuilder text = new StringBuilder(state);
    if (strikes > 0) {
      text.append(strikes == 1 ? ", 1 failed probe" : ", " + strikes + " failed probes");
    }
    if (!reason.isEmpty()) {
      text.append(": ").append(reason);
    }
    if (dueSeconds > nowSeconds) {
      text.append(", next probe in ").append(dueSeconds - nowSeconds).append(" s");
    }
    failed.ifPresent(failure ->
        text.append("; last failure ")
            .append(Math.max(0, nowSeconds - failure.wallSeconds()))
            .append(" s ago: ")
            .append(failure.why()));
    return text.toString();
  }
}
