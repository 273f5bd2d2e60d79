package org.quorate.cli.quorate.remote;

import java.io.PrintStream;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.remote.replicas.ReplicaPointRow;
import org.quorate.api.remote.replicas.ReplicaRow;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.health.Words;
import org.quorate.model.ByteSize;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The commands for the replicas that this cluster keeps for others. */
final class ReplicaCommands {
  private static final String ALL = "/cluster/remote-replicas";
  private static final String ONE = ALL + "/{vmid}";
  private static final String REPLICA_ROW = "%-9s %-20s %-12s %-9s %-12s %6s %11s  %-14s %s%n";
  private static final String POINT_ROW = "%-16s  %-19s  %-14s %11s  %s%n";

  private ReplicaCommands() {}

  static void add(CommandSpec remote, CommandSession session, List<String> arguments) {
    Commands.add(
        remote,
        session,
        arguments,
        ApiCommand.of("replicas", Verb.GET, ALL)
            .show(ReplicaCommands::replicas)
            .example("quorate remote replicas"),
        ApiCommand.of("points", Verb.GET, ONE + "/points")
            .arguments("vmid")
            .show(ReplicaCommands::points)
            .example("quorate remote points 100"));
    CommandSpec replica =
        Commands.group(
            "replica",
            "Manage a replica that this cluster keeps.",
            "quorate remote replica verify 100");
    Commands.add(
        replica,
        session,
        arguments,
        ApiCommand.of("verify", Verb.POST, ONE + "/verify")
            .arguments("vmid")
            .example("quorate remote replica verify 100"),
        ApiCommand.of("prune", Verb.POST, ONE + "/prune")
            .arguments("vmid")
            .example("quorate remote replica prune 100"),
        ApiCommand.of("activate", Verb.POST, ONE + "/activate")
            .arguments("vmid", "point")
            .example("quorate remote replica activate 100 5f1c09e2a47b3d68"),
        ApiCommand.of("remove", Verb.POST, ONE + "/remove")
            .arguments("vmid")
            .example("quorate remote replica remove 100")
            .example("quorate remote replica remove 100 --point 5f1c09e2a47b3d68"),
        ApiCommand.of("forget", Verb.DELETE, ONE)
            .arguments("vmid")
            .example("quorate remote replica forget 100"));
    remote.addSubcommand("replica", replica);
  }

  private static int replicas(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<ReplicaRow> rows = JsonData.readList(Rows.of(answer), ReplicaRow.class);
    PrintStream out = session.out();
    if (rows.isEmpty()) {
      out.println("This cluster keeps no replicas for other clusters.");
      return 0;
    }
    out.printf(
        REPLICA_ROW, "VMID", "NAME", "REMOTE", "SOURCE", "NODE", "POINTS", "SIZE", "AGE", "STATE");
    for (ReplicaRow row : rows) {
      out.printf(
          REPLICA_ROW,
          row.vmid(),
          row.name(),
          row.remote(),
          row.source(),
          row.node(),
          row.points(),
          ByteSize.text(row.bytes()),
          row.age().map(ReplicaCommands::age).orElse("-"),
          row.problem().map(Message::text).orElse(state(row)));
    }
    return 0;
  }

  private static String state(ReplicaRow row) {
    if (row.activated()) {
      return "activated";
    }
    return row.points() == 0 ? "incomplete" : "ok";
  }

  private static int points(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<ReplicaPointRow> rows = JsonData.readList(Rows.of(answer), ReplicaPointRow.class);
    PrintStream out = session.out();
    if (rows.isEmpty()) {
      out.println("The replica has no complete recovery point yet.");
      return 0;
    }
    out.printf(POINT_ROW, "POINT", "TAKEN", "AGE", "SIZE", "GUEST");
    for (ReplicaPointRow row : rows) {
      out.printf(
          POINT_ROW,
          row.point(),
          Words.time(row.taken() * 1000, ZoneId.systemDefault()),
          age(row.age()),
          ByteSize.text(row.bytes()),
          (row.stopped() ? "stopped" : "running") + (row.suspect() ? " (suspect)" : ""));
    }
    return 0;
  }

  private static String age(long seconds) {
    return Words.duration(Duration.ofSeconds(seconds));
  }
}
