package org.quorate.cli.pvecm;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.cluster.IssuedJoinToken;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.health.HealthCommands;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.ToolDefinition;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;

/** {@code pvecm}: creates and joins a cluster, and shows its status. */
public final class Pvecm implements ToolDefinition {
  @Override
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec program =
        Commands.group(
            "pvecm",
            "Manage the cluster: create it, join it, show its quorum.",
            "pvecm create demo --link0 10.0.1.1 --link1 10.0.2.1",
            "pvecm add 10.0.1.1 --link0 10.0.1.2 --link1 10.0.2.2",
            "pvecm status | grep Quorate:");
    Commands.add(
        program,
        session,
        arguments,
        ApiCommand.of("create", Verb.POST, "/cluster/config")
            .arguments("clustername")
            .example("pvecm create demo --link0 10.0.1.1 --link1 10.0.2.1"),
        ApiCommand.of("delnode", Verb.DELETE, "/cluster/config/nodes/{node}")
            .arguments("node")
            .show((here, answer, parsed) -> removed(here, answer))
            .example("pvecm delnode node3"),
        ApiCommand.of("join-token", Verb.POST, "/cluster/quorate/join-token")
            .show((known, answer, parsed) -> token(known, answer))
            .example("pvecm join-token | ssh root@node4 pvecm add -"),
        ApiCommand.of("join-information", Verb.GET, "/cluster/quorate/join-information"));
    program.addSubcommand("add", AddCommand.spec(session, arguments));
    program.addSubcommand("doctor", HealthCommands.doctor("pvecm", session));
    program.addSubcommand("link", LinkCommands.spec(session, arguments));
    KeyCommands.add(program, session, arguments);
    RenameCommands.add(program, session, arguments);
    program.addSubcommand("qdevice", QDeviceCommands.spec(session, arguments));
    QuorumCommands.add(
        program,
        session.out(),
        () -> ConfigurationText.of(session) + HealthCommands.section(session));
    return program;
  }

  private static int removed(CommandSession session, @Nullable Object notes)
      throws InterruptedException {
    int code = TaskFollower.show(session, notes);
    return code != 0
        ? code
        : TaskFollower.show(
            session, session.calls().call(Verb.POST, "/cluster/quorate/exposed-keys", Map.of()));
  }

  /** The token goes to standard output for use in a pipe; the explanation does not. */
  private static int token(CommandSession session, @Nullable Object answer) {
    if (answer != null) {
      if (session.tty()) {
        session
            .err()
            .println(
                "On the joining node, run 'pvecm add' with this token. It is valid for one node and"
                    + " for three hours.\n");
      }
      session.out().println(JsonData.read(answer, IssuedJoinToken.class).information());
    }
    return 0;
  }
}
