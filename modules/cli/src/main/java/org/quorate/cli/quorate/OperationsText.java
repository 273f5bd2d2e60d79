package org.quorate.cli.quorate;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.api.tasks.NodeOperations;
import org.quorate.api.tasks.NodeOperations.ScheduledJobRow;
import org.quorate.api.tasks.NodeOperations.UnfinishedOperation;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** The output of {@code quorate operations}: one table of operations and one of jobs. */
final class OperationsText {
  private static final String OPERATION = "%-26s %-12s %-11s %s";
  private static final String JOB = "%-26s %9s  %-19s  %s";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private OperationsText() {}

  static int show(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer != null) {
      lines(answer, ZoneId.systemDefault()).forEach(session.out()::println);
    }
    return 0;
  }

  static List<String> lines(Object json, ZoneId zone) {
    NodeOperations answer = JsonData.read(json, NodeOperations.class);
    List<String> lines = new ArrayList<>();
    List<UnfinishedOperation> operations = answer.operations();
    lines.add(
        operations.isEmpty()
            ? "No unfinished operations."
            : OPERATION.formatted("OPERATION", "PHASE", "STATE", "SUBJECT"));
    operations.forEach(operation -> addOperation(lines, operation));
    lines.add("");
    lines.add(JOB.formatted("JOB", "INTERVAL", "LAST RUN", "STATUS"));
    for (ScheduledJobRow job : answer.jobs()) {
      String interval =
          BigDecimal.valueOf(job.intervalMs(), 3).stripTrailingZeros().toPlainString() + " s";
      lines.add(JOB.formatted(job.name(), interval, time(job.lastRun(), zone), status(job, zone)));
    }
    return lines;
  }

  private static void addOperation(List<String> lines, UnfinishedOperation operation) {
    lines.add(
        OPERATION.formatted(
            operation.kind(), phase(operation), operation.state(), operation.subject()));
    if (operation.upid().isPresent()) {
      lines.add("  task: " + operation.upid().get());
    }
    if (!operation.allocated().isEmpty()) {
      // The record does not distinguish new volumes from those that they replace.
      operation.allocated().forEach(volume -> lines.add("  volume: " + volume));
      if (isAllocation(operation)) {
        lines.add("  if interrupted: only volumes that no VM configuration references are removed");
      }
    }
    if (operation.error().isPresent()) {
      lines.add("  last error: " + operation.error().get());
    }
  }

  private static boolean isAllocation(UnfinishedOperation operation) {
    return operation.kind().equals("disk-allocation");
  }

  /** The stored phases of an allocation name what a rollback removes, not what is being done. */
  private static String phase(UnfinishedOperation operation) {
    String stored = operation.phase();
    if (!isAllocation(operation)) {
      return stored;
    }
    return switch (stored) {
      case "guest" -> "creating VM";
      case "disks" -> "disk change";
      default -> stored;
    };
  }

  private static String status(ScheduledJobRow job, ZoneId zone) {
    if (job.error().isPresent()) {
      return "failed: " + job.error().get();
    }
    if (job.runningSince().isPresent()) {
      return "running since " + time(job.runningSince(), zone);
    }
    return job.lastRun().isPresent() ? "OK" : "not run yet";
  }

  private static String time(Optional<Long> seconds, ZoneId zone) {
    return seconds.map(time -> TIME.format(Instant.ofEpochSecond(time).atZone(zone))).orElse("-");
  }
}
