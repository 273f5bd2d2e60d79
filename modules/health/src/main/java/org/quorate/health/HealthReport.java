package org.quorate.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.health.HealthAnswer.FindingGuest;
import org.quorate.health.HealthAnswer.HealthCheckRow;
import org.quorate.health.HealthAnswer.HealthFinding;

/** The results of all checks. A finding that another one explains is listed as its effect. */
public final class HealthReport {
  /**
   * The last result of one check.
   *
   * @param age since its run began
   */
  public record Entry(String name, CheckOutcome outcome, Duration age) {}

  private final List<Entry> checks;

  /** The findings without a cause among the others, the worst first, each with its effects. */
  private final Map<Finding, List<Finding>> causes = new LinkedHashMap<>();

  public HealthReport(List<Entry> checks) {
    this.checks = List.copyOf(checks);
    List<Finding> all = all();
    Map<Finding, List<Finding>> roots = new LinkedHashMap<>();
    for (Finding finding : all) {
      Finding root = root(finding, all);
      List<Finding> effects = roots.computeIfAbsent(root, _ -> new ArrayList<>());
      if (!root.equals(finding)) {
        effects.add(finding);
      }
    }
    roots.keySet().stream()
        .sorted(Comparator.comparing(Finding::status).reversed())
        .forEach(root -> causes.put(root, roots.getOrDefault(root, List.of())));
  }

  /** A milder finding explains no critical one, which would then be overlooked. */
  private static Finding root(Finding finding, List<Finding> all) {
    Finding root = finding;
    for (int depth = 0; depth < 4 && !root.causes().isEmpty(); depth++) {
      Finding effect = root;
      root =
          all.stream()
              .filter(other ->
                  other.status().compareTo(effect.status()) >= 0 && effect.isExplainedBy(other))
              .findFirst()
              .orElse(effect);
    }
    return root;
  }

  public List<Entry> checks() {
    return checks;
  }

  public Optional<Entry> check(String name) {
    return checks.stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /** One finding for each cause, the worst first. */
  public List<Finding> findings() {
    return List.copyOf(causes.keySet());
  }

  /** The findings that this one explains. */
  public List<Finding> effects(Finding cause) {
    return causes.getOrDefault(cause, List.of());
  }

  /** Causes and effects. */
  public List<Finding> all() {
    return checks.stream().flatMap(entry -> entry.outcome().findings().stream()).toList();
  }

  public HealthStatus status() {
    return checks.stream()
        .map(entry -> entry.outcome().status())
        .reduce(HealthStatus.OK, HealthStatus::worse);
  }

  /**
   * The report as the API returns it.
   *
   * @param shown which subjects the caller may read; findings about others count for the status
   *     only
   */
  public HealthAnswer data(Predicate<Map<String, String>> shown) {
    List<Finding> readable = readable(findings(), shown);
    return new HealthAnswer(
        status(),
        status().exitCode(),
        checks.stream().map(entry -> row(entry, shown)).toList(),
        readable.stream().map(finding -> row(finding, shown)).toList(),
        (long) causes.size() - readable.size());
  }

  private static List<Finding> readable(
      List<Finding> findings, Predicate<Map<String, String>> shown) {
    return findings.stream().filter(finding -> shown.test(finding.subject())).toList();
  }

  private static HealthCheckRow row(Entry entry, Predicate<Map<String, String>> shown) {
    CheckOutcome outcome = entry.outcome();
    return new HealthCheckRow(
        entry.name(),
        outcome.shownStatus(),
        outcome.result(finding -> shown.test(finding.subject())),
        entry.age().toSeconds(),
        outcome.coverage() == CheckOutcome.Coverage.UNUSED ? true : null,
        outcome.isPartial() ? true : null);
  }

  private HealthFinding row(Finding finding, Predicate<Map<String, String>> shown) {
    AffectedGuests affected =
        finding.affected().only(guest -> shown.test(Map.of(Finding.VMID, guest.vmid().toString())));
    List<FindingGuest> guests =
        affected.guests().stream()
            .map(guest -> new FindingGuest(guest.type().apiName(), guest.vmid(), guest.name()))
            .toList();
    List<Finding> effects = readable(effects(finding), shown);
    return new HealthFinding(
        finding.id(),
        finding.check(),
        finding.status(),
        finding.title(),
        finding.remedy(),
        finding.subject().get(Finding.JOB),
        finding.subject().get(Finding.NODE),
        finding.subject().get(Finding.STORAGE),
        finding.subject().get(Finding.VMID),
        guests.isEmpty() ? null : affected.title(),
        guests.isEmpty() ? null : guests,
        effects.stream().map(Finding::title).toList(),
        effects.stream().map(effect -> row(effect, shown)).toList());
  }
}
