package org.quorate.update.leader;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.notifications.template.TemplateHelpers;
import org.quorate.update.NodeProgress;
import org.quorate.update.UpdateRun;

/** A run as the API and its final notification show it. */
final class UpdateStatus {
  private UpdateStatus() {}

  /**
   * @param details whether to include the texts that can name guests and volumes
   */
  static UpdateProgress data(UpdateRun run, Instant now, boolean details) {
    Message summary = details ? title(run) : state(run);
    if (run.state() == UpdateRun.State.RUNNING && !run.hasBegun(now.toEpochMilli())) {
      summary =
          Message.of(
              "update.summary.scheduled",
              "{kind} is scheduled for {time}",
              run.options().noun(),
              Words.time(run.startMs(), ZoneId.systemDefault()));
    }
    return new UpdateProgress(
        run.id(),
        run.options().packages() ? "update" : "reboot",
        run.state().word(),
        run.state().hasEnded(),
        run.leader(),
        run.startMs() / 1000,
        summary,
        Optional.of(run.nodes().stream().map(node -> row(node, details)).toList()),
        Optional.of(details ? notes(run) : List.of()));
  }

  private static UpdateProgress.UpdateProgressNode row(NodeProgress node, boolean details) {
    return new UpdateProgress.UpdateProgressNode(
        node.node(),
        node.step().word(),
        node.sinceMs() / 1000,
        node.packages(),
        node.reboot(),
        details ? node.waitingFor() : Message.EMPTY);
  }

  private static Message title(UpdateRun run) {
    return run.state() == UpdateRun.State.FAILED
        ? Message.of("update.summary.with-reason", "{summary}: {reason}", state(run), run.reason())
        : state(run);
  }

  private static Message state(UpdateRun run) {
    Message kind = run.options().noun();
    return switch (run.state()) {
      case RUNNING -> Message.of("update.summary.running", "{kind} is running", kind);
      case PAUSED ->
          run.current()
              .map(node ->
                  Message.of(
                      "update.summary.pausing",
                      "{kind} is paused after node {node}",
                      kind,
                      node.node()))
              .orElse(Message.of("update.summary.paused", "{kind} is paused", kind));
      case ABORTING -> Message.of("update.summary.aborting", "{kind} is being aborted", kind);
      case FAILED -> Message.of("update.summary.failed", "{kind} failed", kind);
      case ABORTED -> Message.of("update.summary.aborted", "{kind} was aborted", kind);
      case DONE ->
          run.warnings().isEmpty()
              ? Message.of("update.summary.done", "{kind} finished", kind)
              : Message.of(
                  "update.summary.warnings",
                  "{kind} finished with {n} {n|warning|warnings}",
                  kind,
                  run.warnings().size());
    };
  }

  private static List<Message> notes(UpdateRun run) {
    List<Message> notes = new ArrayList<>(run.warnings());
    if (run.state() == UpdateRun.State.FAILED) {
      run.suspended().changed().stream()
          .filter(run.suspended().maintenance()::contains)
          .forEach(node ->
              notes.add(
                  Message.of(
                      "update.note.maintenance", "node {node} stays in maintenance mode", node)));
      notes.add(
          Message.of(
              "update.note.resume",
              "correct the cause and run 'quorate update resume', or run 'quorate update abort' to return the guests"));
    }
    return notes;
  }

  static Notification notification(UpdateRun run, NodeName leader, Instant now) {
    List<List<String>> table =
        new ArrayList<>(List.of(List.of("Node", "Step", "Packages", "Reboot")));
    run.nodes()
        .forEach(node ->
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
        title(run).text(),
        Words.asSentence(title(run))
            + "\n\n"
            + TemplateHelpers.textTable(table)
            + notes(run).stream()
                .map(note -> "\n" + Words.asSentence(note))
                .collect(Collectors.joining())
            + "\n");
  }
}
