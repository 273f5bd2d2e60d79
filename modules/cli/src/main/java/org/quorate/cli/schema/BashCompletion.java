package org.quorate.cli.schema;

import java.util.ArrayList;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Makes a program's tab completion for bash from its commands and options. */
public final class BashCompletion {
  /**
   * Completes {@code forecast --lose} from the command {@code components} beside it. Readline
   * replaces only {@code $2}, the part after the last colon.
   */
  private static final String COMPONENTS =
      """

      _components_PROGRAM() {
        local pattern='^(.*) forecast .*-lose( +|=)([^ ]*)$' command typed last id nodes node
        if [[ ! ${COMP_LINE:0:COMP_POINT} =~ $pattern ]]; then
          _complete_PROGRAM "$@"
          return
        fi
        read -ra command <<<"${BASH_REMATCH[1]}"
        typed=${BASH_REMATCH[3]}
        last=${typed##*,}
        COMPREPLY=()
        while read -r id nodes; do
          [[ $last == *@* ]] || nodes=
          for node in "" $nodes; do
            node=$id$node
            [[ $node == "$last"* ]] && COMPREPLY+=("$2${node#"$last"}")
          done
        done < <("${command[@]}" components 2>/dev/null)
        return 0
      }
      complete -F _components_PROGRAM -o default PROGRAM
      """;

  private BashCompletion() {}

  /**
   * The script, for {@code source}.
   *
   * @param spec is changed: nothing can be parsed with it afterwards
   */
  public static String script(String program, CommandSpec spec) {
    withOneSpelling(spec);
    String script = AutoComplete.bash(program, new CommandLine(spec));
    return script.contains("--lose") ? script + COMPONENTS.replace("PROGRAM", program) : script;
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
