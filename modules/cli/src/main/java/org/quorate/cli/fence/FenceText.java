package org.quorate.cli.fence;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import picocli.CommandLine.ParseResult;

/** The answers of {@code quorate fence} as text. */
final class FenceText {
  private static final String COLUMNS = "%-12s %-14s %-16s %-4s %-11s %-4s %-5s %-8s %s";
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm");

  private FenceText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session
        .out()
        .println(
            COLUMNS.formatted(
                "NODE",
                "DEVICE",
                "AGENT",
                "PRIO",
                "STATE",
                "USED",
                "DELAY",
                "POWER-ON",
                "CHECKED"));
    for (Map<?, ?> row : Rows.of(answer)) {
      session
          .out()
          .println(
              COLUMNS.formatted(
                  cell(row, "node"),
                  cell(row, "switch"),
                  cell(row, "agent"),
                  cell(row, "priority"),
                  cell(row, "state"),
                  yesOrNo(row, "usable"),
                  cell(row, "delay") + " s",
                  yesOrNo(row, "power-on"),
                  checked(row)));
    }
    Rows.of(answer).forEach(row -> note(session, row, "warning"));
    return 0;
  }

  private static String cell(Map<?, ?> row, String key) {
    return Rows.text(row, key).isEmpty() ? "-" : Rows.text(row, key);
  }

  private static String yesOrNo(Map<?, ?> row, String key) {
    return Rows.number(row, key) == 0 ? "no" : "yes";
  }

  private static String checked(Map<?, ?> row) {
    return row.containsKey("checked")
        ? TIME.format(
                Instant.ofEpochSecond(Rows.number(row, "checked")).atZone(ZoneId.systemDefault()))
            + " by "
            + cell(row, "checked-by")
        : "-";
  }

  private static void note(CommandSession session, Map<?, ?> row, String key) {
    if (row.containsKey(key)) {
      session.out().println(key + ": " + Rows.text(row, key));
    }
  }

  static int options(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> options) {
      note(session, options, "delay");
      note(session, options, "power-on");
    }
    return 0;
  }

  /** Of "status" and "test". */
  static int answers(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (Map<?, ?> row : Rows.of(answer)) {
      String power = Rows.text(row, "power");
      String said =
          switch (power) {
            case "" -> "not queried";
            case "unknown" -> "power unknown, " + Rows.text(row, "detail");
            default -> "power " + power + ", answered in " + Rows.text(row, "seconds") + " s";
          };
      session
          .out()
          .println(
              "%s %s: %s (%s)"
                  .formatted(cell(row, "node"), cell(row, "switch"), said, cell(row, "state")));
      note(session, row, "warning");
      note(session, row, "hint");
    }
    return 0;
  }

  /** Of "on", "off", "cycle" and "drill". */
  static int switched(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (!(answer instanceof Map<?, ?> done)) {
      return 0;
    }
    String node = cell(done, "node");
    String switches =
        done.get("switches") instanceof List<?> all
            ? all.stream().map(String::valueOf).collect(Collectors.joining(", "))
            : "";
    if (done.containsKey("watchdog")) {
      session
          .out()
          .println(
              "%s stopped feeding its watchdog %s, which must reset it within %s s"
                  .formatted(node, cell(done, "watchdog"), cell(done, "timeout-seconds")));
    }
    if (done.containsKey("off-seconds")) {
      session
          .out()
          .println(
              "%s was powered off by %s, confirmed after %s s"
                  .formatted(node, switches, cell(done, "off-seconds")));
    }
    if (done.containsKey("left-seconds")) {
      session.out().println(node + " left the cluster after " + cell(done, "left-seconds") + " s");
    }
    if (Rows.text(done, "power").equals("on")) {
      session.out().println(node + " was powered on by " + switches);
    }
    return 0;
  }

  static int confirmed(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> done) {
      session
          .out()
          .println(
              cell(done, "node") + " is confirmed off; 'ha-manager status' shows the recovery");
    }
    return 0;
  }
}
