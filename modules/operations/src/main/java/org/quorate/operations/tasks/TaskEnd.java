package org.quorate.operations.tasks;

import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;

/** A task's result, as recorded in the last line of its log and in the index. */
public sealed interface TaskEnd {
  record Ok() implements TaskEnd {}

  record Warnings(int count) implements TaskEnd {}

  record Failed(Message message) implements TaskEnd {}

  /** The daemon crashed before the task ended, so the result is unknown. */
  record Unexpected() implements TaskEnd {}

  String UNEXPECTED = "unexpected status";
  String WARNINGS = "WARNINGS: ";

  /** {@code OK}, {@code WARNINGS: 2}, the error, or {@code unexpected status}. */
  default String status() {
    return switch (this) {
      case Ok() -> "OK";
      case Warnings(int count) -> WARNINGS + count;
      case Failed(Message message) -> message.text();
      case Unexpected() -> UNEXPECTED;
    };
  }

  /** The last line of the log. */
  default String lastLine() {
    return switch (this) {
      case Ok() -> "TASK OK";
      case Warnings(int count) -> "TASK " + WARNINGS + count;
      case Failed(Message message) -> "TASK ERROR: " + message;
      case Unexpected() -> "TASK ERROR: " + UNEXPECTED;
    };
  }

  /** Reads the last line of a log; empty when the task did not write its end. */
  static Optional<TaskEnd> ofLastLine(String line) {
    if (line.equals("TASK OK")) {
      return Optional.of(new Ok());
    }
    if (line.matches("TASK WARNINGS: [0-9]{1,9}")) {
      return Optional.of(
          new Warnings(Integer.parseInt(line.substring("TASK WARNINGS: ".length()))));
    }
    return line.startsWith("TASK ERROR: ")
        ? Optional.of(new Failed(Message.verbatim(line.substring("TASK ERROR: ".length()))))
        : Optional.empty();
  }

  /** Whether a task with this status text has reached its goal, perhaps with warnings. */
  static boolean isSuccess(String status) {
    return status.equals("OK") || status.startsWith(WARNINGS);
  }

  /** The word that {@code statusfilter} uses for a status text. */
  static String kind(String status) {
    if (status.equals("OK")) {
      return "ok";
    }
    if (status.startsWith(WARNINGS)) {
      return "warning";
    }
    return status.equals(UNEXPECTED) ? "unknown" : "error";
  }

  /** The possible results of {@link #kind}. */
  List<String> KINDS = List.of("ok", "warning", "error", "unknown");
}
