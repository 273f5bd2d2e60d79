package org.quorate.cli.schema;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.model.config.Flag;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Expands abbreviated options: {@code --sshkey FILE} becomes {@code --sshkeys FILE}. A flag
 * consumes the next word only if it is a boolean: {@code --purge 100} is a flag and an id.
 */
public final class ShortOptions {
  private static final Pattern OPTION =
      Pattern.compile("--?[A-Za-z][A-Za-z0-9_-]*(?:=.*)?", Pattern.DOTALL);

  private ShortOptions() {}

  /**
   * @throws org.quorate.model.InvalidInput naming the candidates of an ambiguous option
   */
  public static List<String> writtenOut(CommandSpec program, List<String> arguments) {
    CommandSpec spec = program;
    List<String> out = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String word = arguments.get(i);
      if (word.equals("--")) {
        out.addAll(arguments.subList(i, arguments.size()));
        return out;
      }
      CommandLine command = spec.subcommands().get(word);
      if (command != null) {
        spec = command.getCommandSpec();
      }
      // Such a command accepts any option and interprets it itself.
      boolean free = spec.parser().unmatchedOptionsArePositionalParams();
      if (command != null || free || !OPTION.matcher(word).matches()) {
        out.add(word);
        continue;
      }
      int equals = word.indexOf('=');
      String typed = equals < 0 ? word : word.substring(0, equals);
      @Nullable OptionSpec option = option(spec, typed);
      if (option == null) {
        out.add(word);
        continue;
      }
      String name = spec.optionsMap().containsKey(typed) ? typed : option.longestName();
      boolean last = i + 1 == arguments.size();
      if (equals >= 0) {
        out.add(name + word.substring(equals));
      } else if (option.arity().min() > 0) {
        out.add(name);
        if (!last) {
          out.add(arguments.get(++i));
        }
      } else if (option.arity().max() > 0 && !last && Flag.parse(arguments.get(i + 1)).isEmpty()) {
        out.add(name + "=1");
      } else {
        out.add(name);
      }
    }
    return out;
  }

  private static @Nullable OptionSpec option(CommandSpec spec, String typed) {
    OptionSpec exact = spec.optionsMap().get(typed);
    if (exact != null) {
      return exact;
    }
    Map<String, OptionSpec> names = new LinkedHashMap<>();
    spec.options().forEach(option -> names.put(bare(option.longestName()), option));
    List<String> all = new ArrayList<>(names.keySet());
    Commands.families(spec).forEach(family -> all.add(family + "[n]"));
    Optional<String> found = Abbreviation.find(bare(typed), all);
    return found.map(names::get).orElse(null);
  }

  private static String bare(String option) {
    return option.replaceFirst("^--?", "");
  }
}
