package org.quorate.cli.pvecm;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.cluster.QDeviceSetupAnswer.QDeviceStep;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvecm qdevice}: the cluster's QDevice. */
final class QDeviceCommands {
  private static final String PATH = "/cluster/config/qdevice";

  private QDeviceCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec device =
        Commands.group(
            "qdevice",
            "Manage the QDevice: an external host with corosync-qnetd that gives its vote to one"
                + " partition of the cluster.",
            "pvecm qdevice setup 10.0.1.100",
            "pvecm qdevice status",
            "pvecm qdevice remove");
    Commands.add(
        device,
        session,
        arguments,
        ApiCommand.of("setup", Verb.POST, PATH)
            .arguments("address")
            .show(QDeviceCommands::next)
            .example("pvecm qdevice setup 10.0.1.100")
            .example("pvecm qdevice setup 10.0.1.100 --manual"),
        ApiCommand.of("remove", Verb.DELETE, PATH),
        ApiCommand.of("status", Verb.GET, PATH).show(QDeviceCommands::status));
    return device;
  }

  private static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> told) {
      told.forEach((key, value) -> session.out().printf("%-24s %s%n", key + ":", value));
    }
    return 0;
  }

  /**
   * Without SSH, prints the next step: a command for the QDevice host, and where to enter its
   * output.
   */
  private static int next(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    if (!(answer instanceof Map<?, ?>)) {
      return TaskFollower.show(session, answer);
    }
    QDeviceStep step = JsonData.read(answer, QDeviceStep.class);
    if (step.done() != null) {
      session
          .out()
          .println(
              "The nodes now use the QDevice " + step.done() + ": see 'pvecm qdevice status'.");
      return 0;
    }
    String address = parsed.matchedPositionalValue(0, "ADDRESS");
    String force = parsed.hasMatchedOption("--force") ? " --force" : "";
    String before =
        "certificate".equals(step.answer())
            ? " --authority '" + parsed.matchedOptionValue("--authority", "") + "'"
            : "";
    session
        .out()
        .println("Run this as root on the QDevice host (it needs the package corosync-qnetd):\n");
    session.out().println("    " + step.paste() + "\n");
    session
        .out()
        .println(
            "Then run this on this node, replacing LINE with the line that the command above printed:\n");
    session
        .out()
        .println(
            "    pvecm qdevice setup "
                + address
                + force
                + before
                + " --"
                + step.answer()
                + " 'LINE'");
    return 0;
  }
}
