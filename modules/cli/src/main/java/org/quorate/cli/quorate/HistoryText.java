package org.quorate.cli.quorate;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.quorate.cluster.history.FileChangeRow;

/** A file's changes in columns, each followed by its diff. */
final class HistoryText {
  private static final List<String> HEADER = List.of("NUMBER", "TIME", "NODE", "WHO", "CHANGE");
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

  private HistoryText() {}

  static String of(String path, List<FileChangeRow> rows) {
    if (rows.isEmpty()) {
      return "No changes of " + path + " are recorded on this node.\n";
    }
    List<List<String>> lines = new ArrayList<>(List.of(HEADER));
    rows.forEach(row -> lines.add(cells(row)));
    int[] widths = new int[HEADER.size()];
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], line.get(i).length());
      }
    }
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < lines.size(); i++) {
      out.append(line(lines.get(i), widths)).append('\n');
      if (i > 0) {
        out.append(rows.get(i - 1).diff().orElse(""));
      }
    }
    return out.toString();
  }

  private static String line(List<String> cells, int[] widths) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      String padding = " ".repeat(widths[i] - cells.get(i).length());
      out.append(i == 0 ? padding + cells.get(i) : cells.get(i) + padding).append("  ");
    }
    return out.toString().stripTrailing();
  }

  private static List<String> cells(FileChangeRow row) {
    return List.of(
        Long.toString(row.number()),
        TIME.withZone(ZoneId.systemDefault()).format(Instant.ofEpochSecond(row.time())),
        orDash(row.node()),
        who(row),
        change(row));
  }

  private static String who(FileChangeRow row) {
    String program = row.program();
    return orDash(row.user() + (program.isEmpty() ? "" : " (" + program + ")"));
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }

  private static String change(FileChangeRow row) {
    String kind = row.change();
    String other = row.other().orElse("");
    boolean file = !row.directory();
    boolean removed = kind.equals("removed");
    StringBuilder out = new StringBuilder();
    if (other.isEmpty() || kind.equals("changed")) { // replaced by an editor's temporary file
      out.append(kind.equals("found") ? "initial state" : kind);
    } else {
      out.append(removed ? "renamed to " : "renamed from ").append(other);
    }
    if (!file) {
      out.append(" (directory)");
    } else if (!removed) {
      out.append(", ").append(row.size()).append(" bytes");
    }
    if (row.synced()) {
      out.append(", received by synchronization");
    }
    return out.toString();
  }
}
