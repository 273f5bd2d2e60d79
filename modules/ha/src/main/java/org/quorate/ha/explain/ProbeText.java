package org.quorate.ha.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.probe.HealthState;
import org.quorate.ha.probe.ProbeReasons;
import org.quorate.ha.probe.PublishedHealth;
import org.quorate.ha.probe.RemedyInhibitor;
import org.quorate.model.Message;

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
  static List<Message> of(Facts facts, long nowSeconds) {
    HealthCheck check = facts.check();
    List<Message> sentences = new ArrayList<>();
    sentences.add(
        Message.of(
            "probe.state",
            "{probe}: {state}",
            check.probe().shown(),
            facts.seen().map(PublishedHealth::state).map(Message::verbatim).orElse(away(check))));
    facts.seen().ifPresent(seen -> looks(sentences, check, seen, nowSeconds));
    if (facts.actions() > 0) {
      sentences.add(
          Message.of(
              "probe.recoveries",
              "restarted or relocated {times} within the last hour; automatic recovery is suspended after {limit} times",
              facts.actions() == 1
                  ? Message.of("probe.once", "once")
                  : Message.of("probe.times", "{count} times", facts.actions()),
              RemedyInhibitor.GUEST_ACTIONS_MAX));
    }
    return sentences;
  }

  private static Message away(HealthCheck check) {
    return check.enabled()
        ? Message.of(
            "probe.idle",
            "not being probed: probes run only while the guest is started and no other operation is in progress")
        : Message.of("probe.disabled", "disabled");
  }

  private static void looks(
      List<Message> sentences, HealthCheck check, PublishedHealth seen, long nowSeconds) {
    Message failures =
        seen.strikes() == 0
            ? Message.of("probe.no-failures", "no failed probes")
            : Message.of(
                "probe.failures",
                "{count} failed {count|probe|probes}, {limit} failures in a row trigger recovery",
                seen.strikes(),
                check.strikes());
    sentences.add(failures.then(", ", next(check, seen, nowSeconds)));
    long graceLeft = seen.sinceSeconds() + check.graceSeconds() - nowSeconds;
    if (seen.state().equals(HealthState.GRACE.text()) && graceLeft > 0) {
      sentences.add(
          Message.of("probe.grace-period", "the grace period ends in {seconds} s", graceLeft));
    }
    if (!seen.reason().isEmpty()) {
      Message why = ProbeReasons.parse(seen.reason());
      sentences.add(
          isBraked(seen)
              ? Message.of("probe.suspended", "recovery suspended: {why}", why)
              : Message.of("probe.reason", "because {why}", why));
    }
    if (!seen.answered()) {
      sentences.add(
          Message.of(
              "probe.never-answered",
              "it has not responded on its current node since this probe was added"));
    }
    seen.failed()
        .ifPresent(failure ->
            sentences.add(
                Message.of(
                    "probe.last-failure",
                    "last failure {seconds} s ago: {why}",
                    Math.max(0, nowSeconds - failure.wallSeconds()),
                    Message.verbatim(failure.why()))));
  }

  /** The published state of a responding guest is up to half a minute old. */
  private static Message next(HealthCheck check, PublishedHealth seen, long nowSeconds) {
    return seen.dueSeconds() > nowSeconds
        ? Message.of("probe.next", "next probe in {seconds} s", seen.dueSeconds() - nowSeconds)
        : Message.of("probe.interval", "probed every {seconds} s", check.intervalSeconds());
  }

  private static boolean isBraked(PublishedHealth seen) {
    return seen.state().equals(HealthState.BRAKED.text());
  }
}
