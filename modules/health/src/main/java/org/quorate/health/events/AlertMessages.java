package org.quorate.health.events;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.health.alert.Alert;
import org.quorate.health.alert.AlertGroups;
import org.quorate.health.alert.Alerts;
import org.quorate.model.NodeName;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;

/** The notifications about findings. */
record AlertMessages(NodeName node, HealthReport report, Instant now) {

  List<Notification> of(Alerts.Step step) {
    List<Notification> messages = new ArrayList<>();
    AlertGroups.of(step.raised(), Alerts.Raised::alert)
        .forEach(group -> messages.add(raised(group)));
    AlertGroups.of(step.resolved(), alert -> alert).forEach(group -> messages.add(resolved(group)));
    return messages;
  }

  private Notification raised(List<Alerts.Raised> group) {
    StringBuilder text = new StringBuilder();
    for (Alerts.Raised one : group) {
      Finding finding = one.finding();
      text.append(
          "%s: %s\nSince %s.\n"
              .formatted(
                  finding.status(),
                  finding.title().text(),
                  Words.time(one.alert().sinceMs(), ZoneId.systemDefault())));
      report
          .effects(finding)
          .forEach(effect -> text.append("As a result, ").append(effect.title()).append(".\n"));
      text.append(finding.affected().line()).append(finding.remedy()).append("\n\n");
    }
    text.append("Run 'quorate doctor' for the current state.\n");
    List<Alert> alerts = group.stream().map(Alerts.Raised::alert).toList();
    boolean error =
        alerts.stream()
            .anyMatch(alert ->
                alert.notified() == HealthStatus.CRITICAL || type(alert) == EventType.REPLICATION);
    return notification(
        "raised",
        alerts,
        error ? Severity.ERROR : Severity.WARNING,
        title(alerts),
        text.toString());
  }

  private Notification resolved(List<Alert> alerts) {
    String text =
        alerts.stream()
            .map(alert ->
                "Resolved after %s: %s\n"
                    .formatted(
                        Words.duration(Duration.ofMillis(alert.goneMs() - alert.sinceMs())),
                        alert.title()))
            .collect(Collectors.joining());
    return notification("resolved", alerts, Severity.NOTICE, "resolved: " + title(alerts), text);
  }

  private static String title(List<Alert> alerts) {
    String first = alerts.getFirst().title();
    return alerts.size() == 1
        ? first
        : "%d findings of the check '%s', such as: %s"
            .formatted(alerts.size(), alerts.getFirst().check(), first);
  }

  private static EventType type(Alert alert) {
    return alert.subject().containsKey(Finding.JOB) ? EventType.REPLICATION : EventType.HEALTH;
  }

  /** The key is the same on every node, so a new reporting node repeats no message. */
  private Notification notification(
      String change, List<Alert> alerts, Severity severity, String title, String text) {
    Alert first = alerts.getFirst();
    Map<String, String> subject = alerts.size() == 1 ? first.subject() : Map.of();
    String key =
        change
            + alerts.stream()
                .map(alert -> " " + alert.id() + " " + alert.sinceMs() + " " + alert.notified())
                .collect(Collectors.joining());

    boolean critical = alerts.stream().anyMatch(alert -> alert.notified() == HealthStatus.CRITICAL);
    int sequence = first.goneMs() != 0 ? 3 : critical ? 2 : 1;
    NodeName host = NodeName.of(subject.getOrDefault(Finding.NODE, "")).orElse(node);
    Notification notification =
        Notification.of(key, now, severity, type(first), host, title, text)
            .withField(Notification.CHECK, first.check())
            .correlated(AlertGroups.correlationId(alerts), sequence);
    for (Map.Entry<String, String> label : subject.entrySet()) {
      notification =
          !Notification.FIELDS.contains(label.getKey())
              ? notification
              : notification.withField(label.getKey(), label.getValue());
    }
    return notification;
  }
}
