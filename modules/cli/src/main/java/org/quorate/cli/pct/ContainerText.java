package org.quorate.cli.pct;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.guests.StatusRow;
import org.quorate.api.local.CommandSession;
import org.quorate.api.lxc.ContainerMethods;
import org.quorate.api.lxc.MountUsage;
import org.quorate.cli.guests.ConfigText;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** Containers as text, in the columns and lines that scripts parse. */
final class ContainerText {
  private static final String UNITS = "KMGTP";
  private static final int KIB = 1024;

  private ContainerText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    // Written in one piece, because each print is a separate frame.
    StringBuilder lines = new StringBuilder(line("VMID", "Status", "Lock", "Name"));
    JsonData.readList(answer, StatusRow.class).stream()
        .sorted(Comparator.comparing(StatusRow::vmid))
        .forEach(row ->
            lines.append(
                line(
                    row.vmid().toString(),
                    row.status(),
                    row.held().isPresent() ? "held" : row.lock().orElse(""),
                    row.name())));
    session.out().print(lines);
    return 0;
  }

  private static String line(String vmid, String status, String lock, String name) {
    return String.format(Locale.ROOT, "%-10s %-10s %-12s %-20s%n", vmid, status, lock, name);
  }

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (ConfigText.isVerbose(parsed)) {
      ConfigText.fields(session, answer);
      return 0;
    }
    StatusRow guest = JsonData.read(answer, StatusRow.class);
    session.out().println("status: " + guest.status());
    guest.statusReason().ifPresent(reason -> session.out().println("reason: " + reason));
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
    for (MountUsage row : JsonData.readList(answer, MountUsage.class)) {
      long total = row.total();
      long used = row.used();
      table.add(
          List.of(
              row.mp(),
              row.volume(),
              size(total),
              size(used),
              size(row.avail()),
              String.format(Locale.ROOT, "%.1f", total == 0 ? 0 : 100.0 * used / total),
              row.path()));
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
    var rows = JsonData.readList(answer, ContainerMethods.ContainerCpus.class);
    if (rows.isEmpty()) {
      session.out().println("no running containers");
    }
    rows.forEach(row -> session.out().println(row.vmid() + ": " + row.cpus()));
    return 0;
  }
}
