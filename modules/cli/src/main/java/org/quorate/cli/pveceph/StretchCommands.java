package org.quorate.cli.pveceph;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.ceph.StretchStatus;
import org.quorate.api.ceph.TiebreakerSetup.TiebreakerCommand;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code pveceph stretch}: Ceph on two sites. */
final class StretchCommands {
  private static final String PATH = "/cluster/ceph/stretch";

  private StretchCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec stretch =
        Commands.group(
            "stretch",
            "Manage Ceph stretch mode, which tolerates the failure of either of two sites.",
            "pveceph stretch tiebreaker 10.0.3.100",
            "pveceph stretch status",
            "pveceph stretch enable");
    Commands.add(
        stretch,
        session,
        arguments,
        ApiCommand.of("status", Verb.GET, PATH)
            .example("pveceph stretch status")
            .show(StretchCommands::status),
        ApiCommand.of("enable", Verb.POST, PATH).example("pveceph stretch enable"),
        ApiCommand.of("tiebreaker", Verb.POST, PATH + "/tiebreaker")
            .arguments("address")
            .example("pveceph stretch tiebreaker 10.0.3.100")
            .example("pveceph stretch tiebreaker 10.0.3.100 --manual")
            .show(StretchCommands::tiebreaker));
    return stretch;
  }

  private static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    StretchStatus status = JsonData.read(answer, StretchStatus.class);
    if (status.enabled()) {
      session
          .out()
          .println(
              "Stretch mode is enabled; monitor '" + status.tiebreaker() + "' is the tiebreaker.");
      return 0;
    }
    session.out().println("Stretch mode is disabled.");
    lines(session, "Before it can be enabled:", status.missing());
    lines(session, "'pveceph stretch enable' would", status.steps());
    return 0;
  }

  private static void lines(CommandSession session, String title, List<?> lines) {
    if (!lines.isEmpty()) {
      session.out().println("\n" + title);
      lines.forEach(line -> session.out().println("  * " + line));
    }
  }

  private static int tiebreaker(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    if (answer instanceof String) {
      return TaskFollower.show(session, answer);
    }
    session
        .out()
        .println(
            "Run this as root on the tiebreaker host (it needs the package ceph-mon). The"
                + " command contains the monitors' key: do not store it.\n");
    session.out().println("    " + JsonData.read(answer, TiebreakerCommand.class).paste() + "\n");
    session.out().println("Then run 'pveceph stretch status' on this node.");
    return 0;
  }
}
