package org.quorate.cli.schema;

import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.local.CommandSession;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Commands and options in Proxmox VE's manual pages that Quorate does not implement. */
public final class Unsupported {
  private Unsupported() {}

  /** Adds hidden commands that take any arguments and fail with the reason. */
  public static void commands(CommandSpec group, String reason, String... names) {
    for (String name : names) {
      CommandSpec command =
          Commands.command(
              name,
              "Not supported: " + reason + ".",
              parsed -> {
                throw new InvalidInput(
                    "'" + parsed.commandSpec().qualifiedName() + "' is not supported: " + reason);
              });
      command.usageMessage().hidden(true);
      command.parser().unmatchedOptionsArePositionalParams(true);
      command.addPositional(Options.rest(0, "argument", Parameters.none()));
      group.addSubcommand(name, command);
    }
  }

  /** A hidden option that is refused with the reason, unless it is empty or off. */
  public static OptionSpec option(String name, String reason) {
    return Options.option(
        name, new Type.NotHere(Message.verbatim(reason)), "Not supported: " + reason);
  }

  /** Reports an option that was given, and is safe to ignore. */
  public static void warn(CommandSession session, String name, String reason) {
    session.err().println("WARN: option '" + name + "' has no effect: " + reason);
  }
}
