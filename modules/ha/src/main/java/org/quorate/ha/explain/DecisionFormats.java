package org.quorate.ha.explain;

import org.quorate.ha.impairment.FaultTexts;
import org.quorate.ha.placement.ReplicatedGuest;
import org.quorate.ha.probe.ProbeReasons;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.TextFormats.Format;
import org.quorate.model.Message;

/** The sentences of a guest's history. */
public final class DecisionFormats {
  private static final TextFormats ALL = new TextFormats();

  static final Format WAITED_FOR_MEMORY =
      ALL.add(_ -> Message.of("decision.waited-for-memory", "had to wait for memory"));
  static final Format ADDED =
      ALL.add(values -> Message.of("decision.added", "added to HA on {node}", values[0]));
  static final Format FOUND =
      ALL.add(values ->
          Message.of(
              "decision.found", "found on {node} instead of {expected}", values[0], values[1]));
  static final Format BEST_SCORE =
      ALL.add(values ->
          Message.of(
              "decision.best-score", "started on {node}, which had the best score", values[0]));
  static final Format AFFINITY =
      ALL.add(values ->
          Message.of(
              "decision.affinity",
              "moved to {node} for non-strict rule {rules}",
              values[0],
              values[1]));
  static final Format REBALANCED =
      ALL.add(values ->
          Message.of(
              "decision.rebalanced",
              "migrated to {node} to balance the load (imbalance {before} before, {after} after)",
              values[0],
              values[1],
              values[2]));
  static final Format CURRENT_REPLICA =
      ALL.add(values ->
          Message.of(
              "decision.current-replica",
              "failed over without data loss to its replica on {node}",
              values[0]));
  static final Format RETURNED =
      ALL.add(values ->
          Message.of("decision.returned", "returned to {node} after its maintenance", values[0]));
  static final Format FOLLOWED =
      ALL.add(values ->
          Message.of("decision.followed", "followed {sid} to {node}", values[0], values[1]));
  static final Format STARTED_ELSEWHERE =
      ALL.add(values ->
          Message.of(
              "decision.started-elsewhere",
              "started on {node} after failing on {failed}",
              values[0],
              values[1]));
  static final Format START_DELAYED =
      ALL.add(values ->
          Message.of(
              "decision.start-delayed",
              "start delayed until {services} was ready (start order {rule})",
              values[0],
              values[1]));
  static final Format MADE_ROOM =
      ALL.add(values ->
          Message.of(
              "decision.made-room",
              "migrated to {node}, so that {sid} could start again",
              values[0],
              values[1]));
  static final Format MEMORY_AVAILABLE =
      ALL.add(values ->
          Message.of(
              "decision.memory-available",
              "started again on {node}, which had enough memory",
              values[0]));
  static final Format MEMORY_OVERRIDDEN =
      ALL.add(_ ->
          Message.of(
              "decision.memory-overridden", "started by a manual command, without enough memory"));
  static final Format OVERCOMMITTED =
      ALL.add(values ->
          Message.of(
              "decision.overcommitted",
              "placed on {node} although no node had enough memory",
              values[0]));
  static final Format STOPPED =
      ALL.add(_ -> Message.of("decision.stopped", "stopped by a manual command"));
  static final Format STATE_CHANGED =
      ALL.add(values ->
          Message.of(
              "decision.state-changed", "changed state from {from} to {to}", values[0], values[1]));
  static final Format RECOVERED =
      ALL.add(values ->
          Message.of("why.recovered", "recovered from {from} to {to}", values[0], values[1]));
  static final Format MOVED_BY_COMMAND =
      ALL.add(values ->
          Message.of(
              "decision.moved-by-command",
              "requested to {action} to {node}, by a manual command",
              action(values[0]),
              values[1]));
  static final Format MOVED =
      ALL.add(values ->
          Message.of(
              "decision.moved",
              "requested to {action} to {node}, either automatically by the scheduler or by a manual command",
              action(values[0]),
              values[1]));
  static final Format EVACUATED =
      ALL.add(values ->
          Message.of(
              "decision.evacuated",
              "requested to {action} to {node}, because {from} {fault}",
              action(values[0]),
              values[1],
              values[2],
              FaultTexts.parse(values[3])));
  static final Format REMEDY =
      ALL.add(values ->
          Message.of(
              "decision.remedy",
              "requested to {action}: {why}",
              action(values[0]),
              ProbeReasons.parse(values[1])));
  static final Format REPLICA =
      ALL.add(values ->
          Message.of(
              "decision.replica",
              "failed over to its replica on {node}, {age}",
              values[0],
              ReplicatedGuest.parseAge(values[1])));
  static final Format REPLICA_SKIPPED =
      ALL.add(values -> replicaSkipped(values[0], Message.verbatim(values[1])));
  static final Format START_FAILED =
      ALL.add(_ -> Message.of("decision.start-failed", "start failed"));
  static final Format STOP_FAILED = ALL.add(_ -> Message.of("decision.stop-failed", "stop failed"));
  static final Format MOVE_FAILED = ALL.add(_ -> Message.of("decision.move-failed", "move failed"));
  static final Format START_ERROR =
      ALL.add(values -> Message.of("decision.start-error", "start failed: {why}", values[0]));
  static final Format STOP_ERROR =
      ALL.add(values -> Message.of("decision.stop-error", "stop failed: {why}", values[0]));
  static final Format SHUTDOWN_ERROR =
      ALL.add(values -> Message.of("decision.shutdown-error", "shutdown failed: {why}", values[0]));
  static final Format MIGRATE_ERROR =
      ALL.add(values -> Message.of("decision.migrate-error", "migrate failed: {why}", values[0]));
  static final Format PREEMPTED = ALL.add(values -> Displacement.shutDownFor(values[0]));

  private DecisionFormats() {}

  public static Message parse(String text) {
    Message known = ALL.parse(text);
    return known.code().equals(Message.VERBATIM) ? ProbeReasons.parse(text) : known;
  }

  static Message replicaSkipped(String node, Message why) {
    return Message.of(
        "decision.replica-skipped", "the newer replica on {node} was skipped: {why}", node, why);
  }

  private static Message action(String word) {
    return switch (word) {
      case "migrate" -> Message.of("decision.migrate", "migrate");
      case "relocate" -> Message.of("decision.relocate", "relocate");
      case "restart" -> Message.of("decision.restart", "restart");
      default -> Message.verbatim(word);
    };
  }
}
