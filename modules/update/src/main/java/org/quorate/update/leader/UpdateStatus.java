package org.quorate.update.leader;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorate.health.Words;
import org.quorate.model.NodeName;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.notifications.template.TemplateHelpers;
import org.quorate.update.UpdateRun;

/** A run as the API and its final notification show it. */
public final class UpdateStatus {
  private UpdateStatus() {}

  public static Map<String, Object> data(UpdateRun run, Instant now) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("id", run.id());
    data.put("kind", run.options().packages() ? "update" : "reboot");
    data.put("state", run.state().word());
    data.put("ended", run.state().hasEnded() ? 1 : 0);
    data.put("leader", run.leader());
    data.put("start", run.startMs() / 1000);
    boolean scheduled =
        run.state() == UpdateRun.State.RUNNING && now.toEpochMilli() < run.startMs();
    data.put(
        "summary",
        scheduled
            ? run.options().noun()
                + " is scheduled for "
                + Words.time(run.startMs(), ZoneId.systemDefault())
            : title(run));
    data.put(
        "nodes",
        run.nodes().stream()
            .map(
                node ->
                    Map.of(
                        "node",
                        node.node(),
                        "step",
                        node.step().word(),
                        "since",
                        node.sinceMs() / 1000,
                        "packages",
                        node.packages(),
                        "reboot",
                        node.reboot() ? 1 : 0,
                        "waiting-for",
                        node.waitingFor()))
            .toList());
    data.put("notes", notes(run));
    return data;
  }

  /** The data without the texts that can name guests and volumes. */
  public static Map<String, Object> withoutDetails(Map<String, Object> data) {
    Map<String, Object> plain = new LinkedHashMap<>(data);
    plain.computeIfPresent("summary", (_, text) -> text.toString().replaceFirst("(?s): .*", ""));
    plain.computeIfPresent("notes", (_, _) -> List.of());
    if (data.get("nodes") instanceof List<?> nodes) {
      plain.put(
          "nodes",
          nodes.stream()
              .map(
                  node -> {
                    Map<Object, Object> row = new LinkedHashMap<>((Map<?, ?>) node);
                    row.put("waiting-for", "");
                    return row;
                  })
              .toList());
    }
    return plain;
  }

  private static String title(UpdateRun run) {
    String noun = run.options().noun();
    return switch (run.state()) {
      case RUNNING -> noun + " is running";
      case PAUSED ->
          noun + " is paused" + run.current().map(node -> " after node " + node.node()).orElse("");
      case ABORTING -> noun + " is being aborted";
      case FAILED -> noun + " failed: " + run.reason();
      case ABORTED -> noun + " was aborted";
      case DONE ->
          noun
              + " finished"
              + (run.warnings().isEmpty()
                  ? ""
                  : " with " + Words.count(run.warnings().size(), "warning"));
    };
  }

  private static List<String> notes(UpdateRun run) {
    List<String> notes = new ArrayList<>(run.warnings());
    if (run.state() == UpdateRun.State.FAILED) {
      run.suspended().changed().stream()
          .filter(run.suspended().maintenance()::contains)
          .forEach(node -> notes.add("node " + node + " stays in maintenance mode"));
      notes.add(
          "correct the cause and run 'quorate update resume', or run 'quorate update abort' to return the guests");
    }
    return notes;
  }

  static Notification notification(UpdateRun run, NodeName leader, Instant now) {
    List<List<String>> table =
        new ArrayList<>(List.of(List.of("Node", "Step", "Packages", "Reboot")));
    run.nodes()
        .forEach(
            node ->
                table.add(
                    List.of(
                        node.node(),
                        node.step().word(),
                        Integer.toString(node.packages()),
                        node.reboot() ? "yes" : "no")));
    Severity severity =
        run.state() == UpdateRun.State.FAILED
            ? Severity.ERROR
            : run.warnings().isEmpty() ? Severity.INFO : Severity.WARNING;
    return Notification.of(
        "update " + run.attemptId() + " " + run.state(),
        now,
        severity,
        EventType.ROLLING_UPDATE,
        leader,
        title(run),
        Words.sentence(title(run))
            + "\n\n"
            + TemplateHelpers.textTable(table)
            + notes(run).stream()
                .map(note -> "\n" + Words.sentence(note))
                .collect(Collectors.joining())
            + "\n");
  }
}
