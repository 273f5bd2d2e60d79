package org.quorate.cli.qm;

import java.util.List;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import picocli.CommandLine.Model.CommandSpec;

/** {@code qm live-restore}. */
final class LiveRestoreCommands {
  private static final String PATH = "/nodes/{node}/qemu/{vmid}/quorate/live-restore";

  private LiveRestoreCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec group =
        Commands.group(
            "live-restore",
            "Manage a restore that 'qmrestore --live-restore' has begun.",
            "qm live-restore status 100");
    Commands.add(
        group,
        session,
        arguments,
        ApiCommand.of("status", Verb.GET, PATH)
            .arguments("vmid")
            .table()
            .example("qm live-restore status 100"),
        ApiCommand.of("resume", Verb.POST, PATH)
            .arguments("vmid")
            .example("qm live-restore resume 100 --bwlimit 0")
            .example("qm live-restore resume 100 --storage offsite"),
        ApiCommand.of("abort", Verb.DELETE, PATH)
            .arguments("vmid")
            .example("qm live-restore abort 100"));
    return group;
  }
}
