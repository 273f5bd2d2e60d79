package org.quorate.cli.pvesh;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.model.InvalidInput;
import picocli.CommandLine.Model.CommandSpec;

/** Tab completion: commands, then existing paths, then parameters and their values. */
final class Completion {
  /** The hidden command that the shell calls. */
  static final String COMMAND = "complete-words";

  /**
   * Readline splits words at colons, which occur in UPIDs and HA resource ids. The part before the
   * last colon is already on the line.
   */
  static final String SCRIPT =
      """
      _complete_pvesh() {
        local line=${COMP_LINE:0:COMP_POINT} words current
        read -ra words <<<"$line"
        [[ $line == *" " ]] && words+=("")
        current=${words[-1]}
        mapfile -t COMPREPLY < <("${words[0]}" complete-words "${words[@]:1}" 2>/dev/null)
        [[ $current == *:* ]] && COMPREPLY=("${COMPREPLY[@]#"${current%:*}:"}")
        [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} == */ ]] && compopt -o nospace
      }
      complete -F _complete_pvesh pvesh
      """;

  private Completion() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            COMMAND,
            "Print the completions of the last word.",
            parsed -> {
              List<String> words = parsed.matchedPositionalValue(0, List.<String>of());
              candidates(session, words).forEach(session.out()::println);
              return 0;
            });
    spec.usageMessage().hidden(true);
    spec.parser().unmatchedOptionsArePositionalParams(true);
    spec.addPositional(Pvesh.words("<word>", "The words typed so far."));
    return spec;
  }

  static List<String> candidates(CommandSession session, List<String> words) {
    if (words.isEmpty()) {
      return List.of();
    }
    String typed = words.getLast();
    Stream<String> all =
        switch (words.size()) {
          case 1 -> Stream.concat(Pvesh.VERBS.keySet().stream(), Stream.of("ls", "usage"));
          case 2 -> paths(session, typed);
          default -> parameters(session, words);
        };
    return all.filter(one -> one.startsWith(typed)).sorted().toList();
  }

  private static Stream<String> paths(CommandSession session, String typed) {
    // A volume's name contains slashes.
    String parent =
        typed
            .substring(0, typed.lastIndexOf('/') + 1)
            .replaceFirst("(/storage/[^/]+/content/).*", "$1");
    try {
      return new ApiTree(session)
          .below(Pvesh.normal(parent)).stream()
              .map(c -> (parent.isEmpty() ? "/" : parent) + c.name() + (c.directory() ? "/" : ""));
    } catch (InvalidInput noSuchPath) {
      return Stream.of();
    }
  }

  private static Stream<String> parameters(CommandSession session, List<String> words) {
    Verb verb = Pvesh.VERBS.get(words.getFirst());
    if (verb == null) {
      return Stream.of();
    }
    Method method;
    try {
      method = MethodTable.find(session.methods(), verb, Pvesh.normal(words.get(1))).method();
    } catch (ApiException none) {
      return Stream.of();
    }
    List<Parameters.Declared> declared = method.parameters().declared();
    String before = words.get(words.size() - 2).replaceFirst("^--?", "");
    for (Parameters.Declared one : declared) {
      if (one.name().equals(before) && words.size() > 3) {
        return Usage.values(one).stream();
      }
    }
    List<String> names = new ArrayList<>(TypedRequest.OWN);
    declared.forEach(one -> names.add(one.name()));
    return names.stream().map(name -> "--" + name);
  }
}
