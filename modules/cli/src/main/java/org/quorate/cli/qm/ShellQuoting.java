package org.quorate.cli.qm;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.api.qemu.QemuCommandAnswer;
import org.quorate.cli.schema.Options;
import org.quorate.model.json.JsonData;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Quotes a command line for a shell. */
final class ShellQuoting {
  private static final String PRETTY = "pretty";

  private ShellQuoting() {}

  /** For the command {@code showcmd}, if it is there. */
  static void offerPretty(CommandSpec qm) {
    CommandLine command = qm.subcommands().get("showcmd");
    if (command != null) {
      command.getCommandSpec().addOption(Options.flag(PRETTY, "Print one option per line."));
    }
  }

  static int show(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    var command = JsonData.read(answer, QemuCommandAnswer.CheckedQemuCommand.class);
    List<String> words = command.words().stream().map(ShellQuoting::quoted).toList();
    command.missing().forEach(what -> session.err().println("missing: " + what));
    boolean pretty = Options.isOn(parsed, PRETTY, false);
    StringBuilder text = new StringBuilder();
    for (String word : words) {
      boolean option = word.startsWith("-");
      text.append(text.isEmpty() ? "" : pretty && option ? " \\\n  " : " ").append(word);
    }
    session.out().println(text);
    return 0;
  }

  static int text(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session.out().print(String.valueOf(answer).replace("\r", ""));
    return 0;
  }

  static String quoted(String word) {
    return word.matches("[A-Za-z0-9_./:=,@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
