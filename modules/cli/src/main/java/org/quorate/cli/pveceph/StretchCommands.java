package org.quorate.cli.pveceph;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.TaskFollower;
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
            "Ceph on two sites, either of which may be lost.",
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
    if (!(answer instanceof Map<?, ?> told)) {
      return 0;
    }
    if (Integer.valueOf(1).equals(told.get("enabled"))) {
      session
          .out()
          .println("Stretch mode is on; monitor '" + told.get("tiebreaker") + "' decides.");
      return 0;
    }
    session.out().println("Stretch mode is off.");
    lines(session, "Before it can be enabled:", told.get("missing"));
    lines(session, "'pveceph stretch enable' would", told.get("steps"));
    return 0;
  }

  private static void lines(CommandSession session, String title, @Nullable Object lines) {
    if (lines instanceof List<?> all && !all.isEmpty()) {
      session.out().println("\n" + title);
      all.forEach(line -> session.out().println("  * " + line));
    }
  }

  private static int tiebreaker(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    if (!(answer instanceof Map<?, ?> step)) {
      return TaskFollower.show(session, answer);
    }
    session
        .out()
        .println(
            "On the witness, as root (its package: ceph-mon). The line holds the monitors' key:"
                + " keep it nowhere.\n");
    session.out().println("    " + step.get("paste") + "\n");
    session.out().println("Then here: 'pveceph stretch status'.");
    return 0;
  }
}
