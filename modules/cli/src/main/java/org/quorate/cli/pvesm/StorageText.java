package org.quorate.cli.pvesm;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import picocli.CommandLine.ParseResult;

/** Storages and volumes as text, in the columns that scripts parse. */
final class StorageText {
  private static final long KIB = 1024;

  private StorageText() {}

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    String row = "%-20s %-10s %-10s %15s %15s %15s %8s%n";
    session
        .out()
        .printf(row, "Name", "Type", "Status", "Total (KiB)", "Used (KiB)", "Available (KiB)", "%");
    for (Map<?, ?> storage : Rows.by("storage", answer)) {
      boolean active = Rows.number(storage, "active") > 0;
      boolean enabled = Rows.number(storage, "enabled") > 0;
      long total = Rows.number(storage, "total");
      long used = Rows.number(storage, "used");
      session
          .out()
          .printf(
              row,
              storage.get("storage"),
              storage.get("type"),
              !enabled ? "disabled" : active ? "active" : "inactive",
              enabled ? total / KIB : "N/A",
              enabled ? used / KIB : "N/A",
              enabled ? Rows.number(storage, "avail") / KIB : "N/A",
              enabled
                  ? String.format(Locale.ROOT, "%.2f%%", total > 0 ? 100.0 * used / total : 0)
                  : "N/A");
    }
    for (Map<?, ?> storage : Rows.by("storage", answer)) {
      if (storage.get("absent") instanceof Number seconds) {
        session
            .err()
            .println(
                "WARN: storage '"
                    + storage.get("storage")
                    + "' has been unavailable on this node for "
                    + seconds
                    + " s");
      }
    }
    return 0;
  }

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<Map<?, ?>> rows = Rows.by("volid", answer);
    int width = rows.stream().mapToInt(row -> Rows.text(row, "volid").length()).max().orElse(0);
    String form = "%-" + Math.max(width, "Volid".length()) + "s %-7s %-8s %14s %s%n";
    session.out().printf(form, "Volid", "Format", "Type", "Size", "VMID");
    for (Map<?, ?> row : rows) {
      session
          .out()
          .printf(
              form,
              Rows.text(row, "volid"),
              Rows.text(row, "format"),
              Rows.text(row, "content"),
              Rows.text(row, "size"),
              Rows.text(row, "vmid"));
    }
    return 0;
  }

  static int allocated(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().println("successfully created '" + answer + "'");
    return 0;
  }

  /** Prints nothing: the response only repeats the request. */
  static int quiet(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    return 0;
  }

  /** Rows as space-separated columns, without a header. */
  static ApiCommand.Renderer columns(String... keys) {
    return (session, answer, parsed) -> {
      List<Map<?, ?>> rows = Rows.by(keys[0], answer);
      int width = rows.stream().mapToInt(row -> Rows.text(row, keys[0]).length()).max().orElse(0);
      for (Map<?, ?> row : rows) {
        StringBuilder line = new StringBuilder(Rows.text(row, keys[0]));
        line.append(" ".repeat(width - line.length()));
        for (int i = 1; i < keys.length; i++) {
          line.append(' ').append(Rows.text(row, keys[i]));
        }
        session.out().println(line.toString().stripTrailing());
      }
      return 0;
    };
  }
}
