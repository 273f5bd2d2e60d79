package org.quorate.cli.pct;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.guests.ConfigText;
import picocli.CommandLine.ParseResult;

/** Containers as text, in the columns and lines that scripts parse. */
final class ContainerText {
  private static final String UNITS = "KMGTP";
  private static final int KIB = 1024;

  private ContainerText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    // Written in one piece, because each print is a separate frame.
    StringBuilder lines = new StringBuilder(line("VMID", "Status", "Lock", "Name"));
    rows(answer).stream()
        .sorted(Comparator.comparingLong(row -> number(row, "vmid")))
        .forEach(
            row ->
                lines.append(
                    line(
                        text(row, "vmid"),
                        text(row, "status"),
                        row.containsKey("held") ? "held" : text(row, "lock"),
                        text(row, "name"))));
    session.out().print(lines);
    return 0;
  }

  private static String line(String vmid, String status, String lock, String name) {
    return String.format(Locale.ROOT, "%-10s %-10s %-12s %-20s%n", vmid, status, lock, name);
  }

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> status) {
      if (ConfigText.isVerbose(parsed)) {
        ConfigText.fields(session, status);
        return 0;
      }
      session.out().println("status: " + text(status, "status"));
      if (status.get("status-reason") != null) {
        session.out().println("reason: " + text(status, "status-reason"));
      }
    }
    return 0;
  }

  /** The options by name, then the raw lines in their order. */
  static int config(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> config) {
      Map<?, ?> options = new HashMap<>(config);
      Object raw = options.remove("lxc");
      var unused = ConfigText.config(session, options, parsed);
      for (Object line : raw instanceof List<?> lines ? lines : List.of()) {
        List<?> pair = (List<?>) line;
        session.out().println(pair.getFirst() + ": " + pair.getLast());
      }
    }
    return 0;
  }

  static int df(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("MP", "Volume", "Size", "Used", "Avail", "Use%", "Path"));
    for (Map<?, ?> row : rows(answer)) {
      long total = number(row, "total");
      long used = number(row, "used");
      table.add(
          List.of(
              text(row, "mp"),
              text(row, "volume"),
              size(total),
              size(used),
              size(number(row, "avail")),
              String.format(Locale.ROOT, "%.1f", total == 0 ? 0 : 100.0 * used / total),
              text(row, "path")));
    }
    StringBuilder format = new StringBuilder();
    for (int column = 0; column < table.getFirst().size() - 1; column++) {
      int at = column;
      int width = table.stream().mapToInt(cells -> cells.get(at).length()).max().orElseThrow();
      format.append(column < 2 ? "%-" : "%").append(width).append("s ");
    }
    table.forEach(cells -> session.out().printf(format + "%s%n", cells.toArray()));
    return 0;
  }

  private static String size(long bytes) {
    double value = (double) bytes / KIB;
    int unit = 0;
    while (value >= KIB && unit < UNITS.length() - 1) {
      value /= KIB;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f%c", value, UNITS.charAt(unit));
  }

  static int cpusets(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (rows(answer).isEmpty()) {
      session.out().println("no running containers");
    }
    rows(answer)
        .forEach(row -> session.out().println(text(row, "vmid") + ": " + text(row, "cpus")));
    return 0;
  }

  private static List<Map<?, ?>> rows(@Nullable Object answer) {
    return answer instanceof List<?> rows
        ? rows.stream().<Map<?, ?>>map(row -> (Map<?, ?>) row).toList()
        : List.of();
  }

  private static String text(Map<?, ?> row, String key) {
    return Objects.toString(row.get(key), "");
  }

  private static long number(Map<?, ?> row, String key) {
    return row.get(key) instanceof Number number ? number.longValue() : 0;
  }
}
