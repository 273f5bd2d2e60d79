package org.quorate.ha.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.probe.HealthState;
import org.quorate.ha.probe.PublishedHealth;
import org.quorate.ha.probe.RemedyInhibitor;

/**
 * Describes the state of a guest's probe, and the actions that its failures have caused or will
 * cause.
 */
public final class ProbeText {
  private ProbeText() {}

  /**
   * The known state of a guest's probe.
   *
   * @param seen as published by the probing node; empty = no node probes it
   * @param actions restarts and relocations of the guest within the last hour
   */
  public record Facts(HealthCheck check, Optional<PublishedHealth> seen, long actions) {}

  /** The sentences for display. */
  static List<String> of(Facts facts, long nowSeconds) {
    HealthCheck check = facts.check();
    List<String> sentences = new ArrayList<>();
    sentences.add(
        check.probe().shown()
            + ": "
            + facts.seen().map(PublishedHealth::state).orElse(away(check)));
    facts.seen().ifPresent(seen -> looks(sentences, check, seen, nowSeconds));
    if (facts.actions() > 0) {
      sentences.add(
          ("restarted or relocated %s within the last hour; automatic recovery is suspended"
                  + " after %d times")
              .formatted(
                  facts.actions() == 1 ? "once" : facts.actions() + " times",
                  RemedyInhibitor.GUEST_ACTIONS_MAX));
    }
    return sentences;
  }

  private static String away(HealthCheck check) {
    return check.enabled()
        ? "not being probed: probes run only while the guest is started and no other operation"
            + " is in progress"
        : "disabled";
  }

  private static void looks(
      List<String> sentences, HealthCheck check, PublishedHealth seen, long nowSeconds) {
    sentences.add(
        (seen.strikes() == 0
                ? "no failed probes"
                : (seen.strikes()
                        + (seen.strikes() == 1 ? " failed probe, " : " failed probes, ")
                        + check.strikes())
                    + " failures in a row trigger recovery")
            + ", "
            + next(check, seen, nowSeconds));
    long graceLeft = seen.sinceSeconds() + check.graceSeconds() - nowSeconds;
    if (seen.state().equals(HealthState.GRACE.text()) && graceLeft > 0) {
      sentences.add("the grace period ends in " + graceLeft + " s");
    }
    if (!seen.reason().isEmpty()) {
      sentences.add((isBraked(seen) ? "recovery suspended: " : "because ") + seen.reason());
    }
    if (!seen.answered()) {
      sentences.add("it has not responded on its current node since this probe was added");
    }
    seen.failed()
        .ifPresent(
            failure ->
                sentences.add(
                    "last failure %d s ago: %s"
                        .formatted(
                            Math.max(0, nowSeconds - failure.wallSeconds()), failure.why())));
  }

  /** The published state of a responding guest is up to half a minute old. */
  private static String next(HealthCheck check, PublishedHealth seen, long nowSeconds) {
    return seen.dueSeconds() > nowSeconds
        ? "next probe in " + (seen.dueSeconds() - nowSeconds) + " s"
        : "probed every " + check.intervalSeconds() + " s";
  }

  private static boolean isBraked(PublishedHealth seen) {
    return seen.state().equals(HealthState.BRAKED.text());
  }
}
