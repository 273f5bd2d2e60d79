package org.quorate.cli.schema;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.model.config.Flag;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Expands abbreviated options: {@code --sshkey FILE} becomes {@code --sshkeys FILE}. A flag
 * consumes the next word only if it is a boolean: {@code --purge 100} is a flag and an id. Any
 * other option consumes the next word, whatever it begins with.
 */
public final class ShortOptions {
  private static final Pattern OPTION =
      Pattern.compile("--?[A-Za-z][A-Za-z0-9_-]*(?:=.*)?", Pattern.DOTALL);

  /** Stands for {@code --}, which picocli would not take as a value. No argument contains NUL. */
  private static final String END_OF_OPTIONS = "\0--";

  /**
   * Prefixes that were unique in 0.3.0, and keep their meaning beside the option that was added.
   */
  private static final Map<String, Released> RELEASED =
      Map.of("h", new Released("help", "human-readable"), "port", new Released("portal", "port"));

  private record Released(String option, String added) {}

  private ShortOptions() {}

  /** Makes the parser take the values of {@link #writtenOut} literally. */
  public static void configure(CommandLine line) {
    line.setEndOfOptionsDelimiter(END_OF_OPTIONS);
    line.setAllowOptionsAsOptionParameters(true);
    line.setAllowSubcommandsAsOptionParameters(true);
    line.setExpandAtFiles(false);
  }

  /**
   * @throws org.quorate.model.InvalidInput naming the candidates of an ambiguous option
   * @throws org.quorate.api.ApiException with the reason why an option is not supported
   */
  public static List<String> writtenOut(CommandSpec program, List<String> arguments) {
    CommandSpec spec = program;
    List<String> out = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String word = arguments.get(i);
      // Such a command accepts any option and interprets it itself.
      boolean free =
          spec.parser().unmatchedOptionsArePositionalParams()
              && !spec.optionsMap().containsKey(word);
      if (free || word.equals("--")) {
        out.add(END_OF_OPTIONS);
        out.addAll(arguments.subList(word.equals("--") ? i + 1 : i, arguments.size()));
        return out;
      }
      CommandLine command = spec.subcommands().get(word);
      if (command != null) {
        spec = command.getCommandSpec();
      }
      if (command != null || !OPTION.matcher(word).matches()) {
        out.add(word);
        continue;
      }
      int equals = word.indexOf('=');
      String typed = equals < 0 ? word : word.substring(0, equals);
      boolean last = i + 1 == arguments.size();
      String next = last ? "1" : arguments.get(i + 1);
      String value = equals < 0 ? next : word.substring(equals + 1);
      @Nullable OptionSpec option = option(spec, typed, value);
      if (option == null) {
        out.add(word);
        continue;
      }
      String name = List.of(option.names()).contains(typed) ? typed : option.longestName();

      Options.requireSupported(option, value);
      if (equals >= 0) {
        out.add(name + word.substring(equals));
      } else if (option.arity().min() > 0 || (option.hidden() && next.isBlank())) {
        out.add(name);
        if (!last) {
          out.add(arguments.get(++i));
        }
      } else if (option.arity().max() > 0 && Flag.parse(next).isEmpty()) {
        out.add(name + "=1");
      } else {
        out.add(name);
      }
    }
    return out;
  }

  private static @Nullable OptionSpec option(CommandSpec spec, String typed, String value) {
    Released released = RELEASED.get(bare(typed));
    boolean portNumber = bare(typed).equals("port") && value.matches("[1-9][0-9]*");
    if (released != null
        && !portNumber
        && namesBeginningWith(spec, bare(typed))
            .equals(Set.of(released.option(), released.added()))) {
      return spec.findOption(released.option());
    }
    OptionSpec exact = spec.optionsMap().get(typed);
    if (exact != null) {
      return exact;
    }
    Map<String, OptionSpec> names = new LinkedHashMap<>();
    spec.options().forEach(option -> names.put(bare(option.longestName()), option));
    List<String> all = new ArrayList<>(names.keySet());
    Commands.families(spec).forEach(family -> all.add(family + "[n]"));
    Optional<String> found =
        Abbreviation.find(
            bare(typed), all, name -> names.containsKey(name) && names.get(name).hidden());
    return found.map(names::get).orElse(null);
  }

  private static Set<String> namesBeginningWith(CommandSpec spec, String prefix) {
    return spec.options().stream()
        .map(option -> bare(option.longestName()))
        .filter(name -> name.startsWith(prefix))
        .collect(Collectors.toSet());
  }

  private static String bare(String option) {
    return option.replaceFirst("^--?", "");
  }
}
