package org.quorate.cli.quorate;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import picocli.CommandLine.ParseResult;

/** The output of {@code quorate operations}: one table of operations and one of jobs. */
final class OperationsText {
  private static final String OPERATION = "%-26s %-12s %-11s %s";
  private static final String JOB = "%-26s %9s  %-19s  %s";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private OperationsText() {}

  static int show(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> lists) {
      lines(lists, ZoneId.systemDefault()).forEach(session.out()::println);
    }
    return 0;
  }

  static List<String> lines(Map<?, ?> answer, ZoneId zone) {
    List<String> lines = new ArrayList<>();
    List<Map<?, ?>> operations = Rows.of(answer.get("operations"));
    lines.add(
        operations.isEmpty()
            ? "No unfinished operations."
            : OPERATION.formatted("OPERATION", "PHASE", "STATE", "SUBJECT"));
    operations.forEach(operation -> addOperation(lines, operation));
    lines.add("");
    lines.add(JOB.formatted("JOB", "INTERVAL", "LAST RUN", "STATUS"));
    for (Map<?, ?> job : Rows.of(answer.get("jobs"))) {
      String interval =
          BigDecimal.valueOf(Rows.number(job, "interval_ms"), 3)
                  .stripTrailingZeros()
                  .toPlainString()
              + " s";
      lines.add(
          JOB.formatted(
              Rows.text(job, "name"), interval, time(job, "last_run", zone), status(job, zone)));
    }
    return lines;
  }

  private static void addOperation(List<String> lines, Map<?, ?> operation) {
    lines.add(
        OPERATION.formatted(
            Rows.text(operation, "kind"),
            phase(operation),
            Rows.text(operation, "state"),
            Rows.text(operation, "subject")));
    if (operation.containsKey("upid")) {
      lines.add("  task: " + Rows.text(operation, "upid"));
    }
    if (operation.get("allocated") instanceof List<?> volumes && !volumes.isEmpty()) {
      // The record does not distinguish new volumes from those that they replace.
      volumes.forEach(volume -> lines.add("  volume: " + volume));
      if (isAllocation(operation)) {
        lines.add("  if interrupted: only volumes that no VM configuration references are removed");
      }
    }
    if (operation.containsKey("error")) {
      lines.add("  last error: " + Rows.text(operation, "error"));
    }
  }

  private static boolean isAllocation(Map<?, ?> operation) {
    return Rows.text(operation, "kind").equals("disk-allocation");
  }

  /** The stored phases of an allocation name what a rollback removes, not what is being done. */
  private static String phase(Map<?, ?> operation) {
    String stored = Rows.text(operation, "phase");
    if (!isAllocation(operation)) {
      return stored;
    }
    return switch (stored) {
      case "guest" -> "creating VM";
      case "disks" -> "disk change";
      default -> stored;
    };
  }

  private static String status(Map<?, ?> job, ZoneId zone) {
    if (job.containsKey("error")) {
      return "failed: " + Rows.text(job, "error");
    }
    if (job.containsKey("running_since")) {
      return "running since " + time(job, "running_since", zone);
    }
    return job.containsKey("last_run") ? "OK" : "not run yet";
  }

  private static String time(Map<?, ?> row, String key, ZoneId zone) {
    return row.containsKey(key)
        ? TIME.format(Instant.ofEpochSecond(Rows.number(row, key)).atZone(zone))
        : "-";
  }
}
