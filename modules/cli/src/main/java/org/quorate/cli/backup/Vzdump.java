package org.quorate.cli.backup;

import java.util.List;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Program;
import picocli.CommandLine.Model.CommandSpec;

/** {@code vzdump}: backs up running or stopped guests. */
public final class Vzdump implements Program {
  @Override
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    return ApiCommand.of("vzdump", Verb.POST, "/nodes/{node}/vzdump")
        .rest("vmid")
        .example("vzdump 100 101 --storage backups --compress zstd")
        .example("vzdump --all 1 --prune-backups keep-last=3,keep-weekly=4")
        .spec(session, arguments);
  }
}
