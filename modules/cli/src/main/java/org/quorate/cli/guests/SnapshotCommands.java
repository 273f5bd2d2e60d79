package org.quorate.cli.guests;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.guests.SnapshotRow;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.model.GuestType;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code snapshot}, {@code rollback}, {@code delsnapshot}, {@code listsnapshot}. */
public final class SnapshotCommands {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

  private SnapshotCommands() {}

  public static void add(
      CommandSpec program, GuestType type, CommandSession session, List<String> arguments) {
    String snapshots = "/nodes/{node}/" + type.apiName() + "/{vmid}/snapshot";
    String snapshot = snapshots + "/{snapname}";
    Commands.add(
        program,
        session,
        arguments,
        ApiCommand.of("snapshot", Verb.POST, snapshots)
            .arguments("vmid", "snapname")
            .example(program.name() + " snapshot 100 before-upgrade --description 'Debian 12'"),
        ApiCommand.of("rollback", Verb.POST, snapshot + "/rollback")
            .arguments("vmid", "snapname")
            .example(program.name() + " rollback 100 before-upgrade --start"),
        ApiCommand.of("delsnapshot", Verb.DELETE, snapshot)
            .arguments("vmid", "snapname")
            .example(program.name() + " delsnapshot 100 before-upgrade"),
        ApiCommand.of("listsnapshot", Verb.GET, snapshots)
            .arguments("vmid")
            .show(SnapshotCommands::tree)
            .example(program.name() + " listsnapshot 100"));
  }

  /** Prints each snapshot below its parent. */
  private static int tree(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<SnapshotRow> rows = JsonData.readList(answer, SnapshotRow.class);
    Set<String> names = new HashSet<>();
    rows.forEach(row -> names.add(row.name()));
    Set<String> shown = new HashSet<>();
    for (SnapshotRow row : rows) {
      if (!names.contains(row.parent().orElse(""))) {
        branch(session, rows, row, "", shown);
      }
    }
    return 0;
  }

  private static void branch(
      CommandSession session,
      List<SnapshotRow> rows,
      SnapshotRow row,
      String indent,
      Set<String> shown) {
    String name = row.name();
    if (!shown.add(name)) {
      return; // a manually edited file may contain a cycle
    }
    String time =
        row.snaptime() instanceof Long seconds
            ? TIME.format(Instant.ofEpochSecond(seconds).atZone(ZoneId.systemDefault()))
            : "";
    String description = row.description().strip().replace("\n", " ");
    String line =
        String.format(
            "%s`-> %-24s %-20s %s",
            indent, name, time, description.isEmpty() ? "no-description" : description);
    session.out().println(line);
    for (SnapshotRow child : rows) {
      if (child.parent().orElse("").equals(name)) {
        branch(session, rows, child, indent + " ", shown);
      }
    }
  }
}
