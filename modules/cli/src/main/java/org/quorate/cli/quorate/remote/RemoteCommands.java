package org.quorate.cli.quorate.remote;

import java.util.List;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import picocli.CommandLine.Model.CommandSpec;

/** {@code quorate remote}. Each capability has a class that adds its commands. */
public final class RemoteCommands {
  private RemoteCommands() {}

  public static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec remote =
        Commands.group(
            "remote",
            "Pair this cluster with another, and replicate guests to it.",
            "quorate remote list");
    PairingCommands.add(remote, session, arguments);
    OwnershipCommands.add(remote, session, arguments);
    ReplicaCommands.add(remote, session, arguments);
    SyncCommands.add(remote, session, arguments);
    return remote;
  }
}
