package org.quorate.dist;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.api.local.CommandSession;
import org.quorate.bench.Bench;
import org.quorate.cli.Programs;
import org.quorate.cli.beside.BesideCommands;
import org.quorate.lab.command.Commands;
import org.quorate.simulator.Simulate;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that each program accepts, extracted from the programs themselves. */
final class CommandTables {
  /** Alternatives separated by a bar, which a document may use in place of a command name. */
  private static final Pattern ALTERNATIVES = Pattern.compile("[a-z][a-z-]*(?:\\|[a-z][a-z-]*)*");

  private final Map<String, CommandSpec> programs = new TreeMap<>();

  CommandTables() {
    for (String name : Programs.names()) {
      programs.put(name, Programs.find(name).orElseThrow().spec(session(), List.of()));
    }
    CommandSpec beside = BesideCommands.ofThisHost().spec(session(), List.of());
    Objects.requireNonNull(programs.get("quorate"))
        .addSubcommand("ha", beside.subcommands().get("ha")); // of the package quorate-ha
    programs.put("./lab", CommandSpec.forAnnotatedObject(Commands.class));
    programs.put("./bench", CommandSpec.forAnnotatedObject(Bench.class));
    programs.put(
        "./quorate",
        CommandSpec.create()
            .addSubcommand("simulate", new CommandLine(Simulate.class))
            .addSubcommand("preflight", CommandSpec.create())
            .addSubcommand("check-guests", CommandSpec.create()));
  }

  /** The programs' names, as a regular expression. */
  String names() {
    return String.join("|", programs.keySet().stream().map(Pattern::quote).toList());
  }

  /**
   * The first word after {@code program} that should name a command but does not.
   *
   * @param words what follows the program's name
   */
  Optional<String> unknown(String program, String words) {
    CommandSpec at = programs.get(program);
    for (String word : words.strip().split("\\s+")) {
      if (at == null || at.subcommands().isEmpty() || !ALTERNATIVES.matcher(word).matches()) {
        return Optional.empty();
      }
      Map<String, CommandLine> commands = at.subcommands();
      Optional<String> wrong =
          Stream.of(word.split("\\|")).filter(name -> !commands.containsKey(name)).findFirst();
      if (wrong.isPresent()) {
        return wrong;
      }
      at = word.contains("|") ? null : commands.get(word).getCommandSpec();
    }
    return Optional.empty();
  }

  /** A terminal without input: the command names do not depend on it. */
  private static CommandSession session() {
    return (CommandSession)
        Proxy.newProxyInstance(
            CommandSession.class.getClassLoader(),
            new Class<?>[] {CommandSession.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "methods" -> List.of();
                  case "out", "err" -> System.out;
                  case "columns" -> 100;
                  default -> null;
                });
  }
}
