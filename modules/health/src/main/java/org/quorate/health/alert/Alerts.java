package org.quorate.health.alert;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;

/**
 * Decides when a finding is notified. A finding that flaps causes ever fewer messages, because each
 * return doubles the time for which it must be gone to count as resolved.
 *
 * <pre>
 * | state    | finding                              | next     | message
 * | none     | present                              | pending  |
 * | pending  | present for its delay                | raised   | raised
 * | pending  | gone for a minute                    | none     |
 * | raised   | worse                                | raised   | raised
 * | raised   | gone for 30 s, doubled per repeat    | resolved | resolved
 * | resolved | present                              | pending  |
 * | resolved | gone for 6 hours                     | none     |
 * | any      | not checked, or explained by another | same     |
 * </pre>
 *
 * <p>A transition with a message waits for a recent result of the finding's check.
 */
public record Alerts(List<Alert> alerts) {
  public static final Alerts NONE = new Alerts(List.of());

  private static final Duration PENDING_KEPT = Duration.ofMinutes(1);
  private static final Duration FIRST_HOLD = Duration.ofSeconds(30);
  private static final Duration REMEMBERED = Duration.ofHours(6);

  /** Limits the hold time to about four hours. */
  private static final int REPEATS_MAX = 9;

  /** Keeps the state within the size limit of a file in {@code /etc/pve}. */
  private static final int ALERTS_MAX = 1500;

  /** A finding to be notified, and the alert that records it. */
  public record Raised(Alert alert, Finding finding) {}

  /**
   * The next state, and the messages that are due.
   *
   * @param unconfirmed the checks that must run again before their messages are sent
   */
  public record Step(
      Alerts state, List<Raised> raised, List<Alert> resolved, Set<String> unconfirmed) {}

  public Alerts {
    alerts = List.copyOf(alerts);
  }

  /**
   * @param recent whether the result of the check with this name is recent enough to be notified
   */
  public Step step(HealthReport report, Predicate<String> recent, long nowMs) {
    Set<String> unconfirmed = new TreeSet<>();
    Predicate<String> confirmed =
        check -> {
          boolean isRecent = recent.test(check);
          if (!isRecent) {
            unconfirmed.add(check);
          }
          return isRecent;
        };
    Map<String, Alert> next = new TreeMap<>();
    alerts.forEach(alert -> next.put(alert.id(), alert));
    List<Raised> raised = new ArrayList<>();
    for (Finding finding : report.findings()) {
      if (finding.notifyAfter().isPresent()
          && (next.size() < ALERTS_MAX || next.containsKey(finding.id()))) {
        Alert alert = present(next.get(finding.id()), finding, nowMs);
        if (finding.status().compareTo(alert.notified()) > 0
            && nowMs - alert.sinceMs() >= finding.notifyAfter().get().toMillis()
            && confirmed.test(finding.check())) {
          alert =
              new Alert(
                  alert.id(),
                  finding.title().text(),
                  finding.subject(),
                  alert.sinceMs(),
                  finding.status(),
                  0,
                  false,
                  alert.repeats(),
                  alert.correlationId());
          raised.add(new Raised(alert, finding));
        }
        next.put(alert.id(), alert);
      }
    }
    raised = correlated(raised);
    raised.forEach(one -> next.put(one.alert().id(), one.alert()));
    Set<String> present = report.all().stream().map(Finding::id).collect(Collectors.toSet());
    Set<String> causes = report.findings().stream().map(Finding::id).collect(Collectors.toSet());
    List<Alert> resolved = new ArrayList<>();
    for (Alert alert : alerts) {
      boolean known = !present.contains(alert.id()) && wasChecked(report, alert);
      // The delay of a finding begins again when its cause ends, or it can be checked again.
      boolean pending = alert.notified() == HealthStatus.OK && !causes.contains(alert.id());
      if (known || pending || (alert.resolved() && !causes.contains(alert.id()))) {
        next.remove(alert.id());
        absent(alert, nowMs, confirmed, resolved).ifPresent(kept -> next.put(kept.id(), kept));
      } else if (alert.goneMs() != 0 && present.contains(alert.id())) {
        next.computeIfPresent(alert.id(), (_, returned) -> returned.gone(0));
      }
    }
    return new Step(new Alerts(List.copyOf(next.values())), raised, resolved, unconfirmed);
  }

  private static List<Raised> correlated(List<Raised> raised) {
    List<Raised> all = new ArrayList<>();
    for (List<Raised> group : AlertGroups.of(raised, Raised::alert)) {
      String id = AlertGroups.correlationId(group.stream().map(Raised::alert).toList());
      group.forEach(one -> all.add(new Raised(one.alert().correlated(id), one.finding())));
    }
    return all;
  }

  private static Alert present(@Nullable Alert before, Finding finding, long nowMs) {
    if (before == null || before.resolved()) {
      int repeats =
          before == null
              ? 0
              : Math.min(
                  REPEATS_MAX, before.repeats() + (before.notified() == HealthStatus.OK ? 0 : 1));
      return new Alert(
          finding.id(),
          finding.title().text(),
          finding.subject(),
          nowMs,
          HealthStatus.OK,
          0,
          false,
          repeats,
          "");
    }
    // A clock that was set back must not postpone the message.
    return new Alert(
        before.id(),
        before.title(),
        before.subject(),
        Math.min(before.sinceMs(), nowMs),
        before.notified(),
        0,
        false,
        before.repeats(),
        before.correlationId());
  }

  private static Optional<Alert> absent(
      Alert alert, long nowMs, Predicate<String> confirmed, List<Alert> resolved) {
    if (alert.goneMs() == 0 || alert.goneMs() > nowMs) {
      return Optional.of(alert.gone(nowMs));
    }
    long goneForMs = nowMs - alert.goneMs();
    if (alert.resolved()) {
      return goneForMs < REMEMBERED.toMillis() ? Optional.of(alert) : Optional.empty();
    }
    boolean notified = alert.notified() != HealthStatus.OK;
    if (goneForMs
        < (notified ? FIRST_HOLD.toMillis() << alert.repeats() : PENDING_KEPT.toMillis())) {
      return Optional.of(alert);
    }
    if (notified) {
      if (!confirmed.test(alert.check())) {
        return Optional.of(alert);
      }
      resolved.add(alert);
    }
    return notified || alert.repeats() > 0
        ? Optional.of(
            new Alert(
                alert.id(),
                alert.title(),
                alert.subject(),
                alert.sinceMs(),
                alert.notified(),
                alert.goneMs(),
                true,
                alert.repeats(),
                ""))
        : Optional.empty();
  }

  /** A finding about no single node is decided only if every node was checked. */
  private static boolean wasChecked(HealthReport report, Alert alert) {
    String node = alert.subject().get(Finding.NODE);
    return report
        .check(alert.check())
        .map(HealthReport.Entry::outcome)
        .map(outcome ->
            !outcome.failed()
                && outcome.unchecked().stream()
                    .noneMatch(other -> node == null || other.value().equals(node)))
        .orElse(true);
  }
}
