package org.quorate.cli.pvesm;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.api.storage.StorageVolume;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.model.json.JsonData;
import org.quorate.storage.node.StorageStatusRow;
import picocli.CommandLine.ParseResult;

/** Storages and volumes as text, in the columns that scripts parse. */
final class StorageText {
  /** By the owner of a backup. */
  private static final Map<String, String> NEVER_PRUNED =
      Map.of(
          "other-cluster", "another cluster has made it",
          "other-guest", "it is of no guest that this cluster knows",
          "unknown", "its owner is unknown");

  private static final long KIB = 1024;

  private StorageText() {}

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<StorageStatusRow> storages =
        JsonData.readList(Rows.by("storage", answer), StorageStatusRow.class);
    String row = "%-20s %-10s %-10s %15s %15s %15s %8s%n";
    session
        .out()
        .printf(row, "Name", "Type", "Status", "Total (KiB)", "Used (KiB)", "Available (KiB)", "%");
    for (StorageStatusRow storage : storages) {
      boolean active = storage.active();
      boolean enabled = storage.enabled();
      long total = storage.total();
      long used = storage.used();
      session
          .out()
          .printf(
              row,
              storage.storage(),
              storage.type(),
              !enabled ? "disabled" : active ? "active" : "inactive",
              enabled ? total / KIB : "N/A",
              enabled ? used / KIB : "N/A",
              enabled ? storage.avail() / KIB : "N/A",
              enabled
                  ? String.format(Locale.ROOT, "%.2f%%", total > 0 ? 100.0 * used / total : 0)
                  : "N/A");
    }
    for (StorageStatusRow storage : storages) {
      if (storage.absent() != null) {
        session
            .err()
            .println(
                "WARN: storage '"
                    + storage.storage()
                    + "' has been unavailable on this node for "
                    + storage.absent()
                    + " s"
                    + (storage.reason() == null ? "" : ": " + storage.reason()));
      }
    }
    return 0;
  }

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<StorageVolume> rows = JsonData.readList(Rows.by("volid", answer), StorageVolume.class);
    int width = rows.stream().mapToInt(row -> row.volid().length()).max().orElse(0);
    int formatWidth =
        rows.stream().mapToInt(row -> row.format().length()).reduce("tar.zst".length(), Math::max);
    String form =
        "%-" + Math.max(width, "Volid".length()) + "s %-" + formatWidth + "s %-8s %14s %s%n";
    session.out().printf(form, "Volid", "Format", "Type", "Size", "VMID");
    for (StorageVolume row : rows) {
      session
          .out()
          .printf(
              form,
              row.volid(),
              row.format(),
              row.content(),
              row.size(),
              Objects.toString(row.vmid(), ""));
    }
    for (StorageVolume row : rows) {
      String owner = row.owner();
      if (owner != null && NEVER_PRUNED.containsKey(owner)) {
        session
            .err()
            .println("backup '" + row.volid() + "' is never pruned: " + NEVER_PRUNED.get(owner));
      } else if ("former-guest".equals(owner)) {
        session.err().println("backup '" + row.volid() + "' is of a former guest with this VMID");
      }
      row.suspect()
          .ifPresent(
              why -> session.err().println("backup '" + row.volid() + "' is suspect: " + why));
      var verification = row.verification();
      if (verification != null && List.of("failed", "unknown").contains(verification.state())) {
        session
            .err()
            .println(
                "backup '"
                    + row.volid()
                    + (verification.state().equals("failed") ? "' is damaged" : "' cannot be read")
                    + verification.reason().map(why -> ": " + why).orElse(""));
      }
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
  static <T> ApiCommand.Renderer columns(
      String sortKey, Class<T> type, Function<T, List<String>> cells) {
    return (session, answer, parsed) -> {
      List<List<String>> rows =
          JsonData.readList(Rows.by(sortKey, answer), type).stream().map(cells).toList();
      int width = rows.stream().mapToInt(row -> row.getFirst().length()).max().orElse(0);
      for (List<String> row : rows) {
        String line =
            row.getFirst()
                + " ".repeat(width + 1 - row.getFirst().length())
                + String.join(" ", row.subList(1, row.size()));
        session.out().println(line.stripTrailing());
      }
      return 0;
    };
  }
}
