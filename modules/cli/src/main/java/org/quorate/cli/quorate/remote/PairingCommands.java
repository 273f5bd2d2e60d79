package org.quorate.cli.quorate.remote;

import java.util.List;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that pair two clusters. */
final class PairingCommands {
  private PairingCommands() {}

  static void add(CommandSpec remote, CommandSession session, List<String> arguments) {
    Commands.add(remote, session, arguments);
  }
}
