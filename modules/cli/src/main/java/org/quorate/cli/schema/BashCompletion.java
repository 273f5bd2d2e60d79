package org.quorate.cli.schema;

import java.util.ArrayList;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Makes a program's tab completion for bash from its commands and options. */
public final class BashCompletion {
  private BashCompletion() {}

  /**
   * The script, for {@code source}.
   *
   * @param spec is changed: nothing can be parsed with it afterwards
   */
  public static String script(String program, CommandSpec spec) {
    withOneSpelling(spec);
    return AutoComplete.bash(program, new CommandLine(spec));
  }

  /** Four spellings are accepted, but only the one in the help is offered. */
  private static void withOneSpelling(CommandSpec spec) {
    for (OptionSpec option : new ArrayList<>(spec.options())) {
      spec.remove(option);
      spec.addOption(option.toBuilder().names(option.longestName().replace('_', '-')).build());
    }
    spec.subcommands().values().forEach(command -> withOneSpelling(command.getCommandSpec()));
  }
}
