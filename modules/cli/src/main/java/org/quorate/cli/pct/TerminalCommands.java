package org.quorate.cli.pct;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.PathText;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code pct exec}, {@code enter} and {@code console}. The daemon only supplies the program's
 * arguments: the client runs it, so it has the caller's terminal and returns its exit code.
 */
final class TerminalCommands {
  private static final String KEEP_ENV = "keep-env";
  private static final String ESCAPE = "escape";

  private TerminalCommands() {}

  static void add(CommandSpec pct, CommandSession session) {
    CommandSpec exec =
        command(
            pct,
            session,
            "exec",
            "Run a command in a container.",
            "pct exec 200 -- systemctl is-active nginx");
    exec.addPositional(
        PositionalParamSpec.builder()
            .index("1..*")
            .arity("1..*")
            .required(true)
            .type(List.class)
            .auxiliaryTypes(String.class)
            .paramLabel("<command>")
            .description("The program and its arguments, after '--'.")
            .build());
    CommandSpec enter =
        command(pct, session, "enter", "Open a root shell in a container.", "pct enter 200");
    for (CommandSpec attach : List.of(exec, enter)) {
      attach.addOption(
          Options.option(
              KEEP_ENV,
              Type.BOOLEAN,
              "Pass the caller's environment variables to the container (default: 0)"));
    }
    command(
            pct,
            session,
            "console",
            "Connect to a container's console; press Ctrl+A, then Q to exit.",
            "pct console 200 --escape '^b'")
        .addOption(Options.option(ESCAPE, Type.STRING, "The escape key (default: ^a)"));
  }

  private static CommandSpec command(
      CommandSpec pct, CommandSession session, String name, String description, String example) {
    CommandSpec command =
        Commands.command(name, description, parsed -> run(session, name, parsed), example);
    command.addPositional(Options.argument(0, "vmid", "The container ID."));
    pct.addSubcommand(name, command);
    return command;
  }

  private static int run(CommandSession session, String name, ParseResult parsed)
      throws IOException {
    Map<String, String> given = new LinkedHashMap<>(Map.of("command", name));
    for (String option : List.of(KEEP_ENV, ESCAPE)) {
      if (parsed.hasMatchedOption(option)) {
        given.put(option, parsed.matchedOptionValue(option, ""));
      }
    }
    String vmid = PathText.encode(parsed.matchedPositionalValue(0, ""));
    String path = "/nodes/" + session.node() + "/lxc/" + vmid + "/quorate/attach";
    List<String> program = new ArrayList<>();
    if (session.calls().call(Verb.GET, path, given) instanceof List<?> words) {
      words.forEach(word -> program.add(String.valueOf(word)));
    }
    if (parsed.hasMatchedPositional(1)) {
      program.addAll(parsed.matchedPositional(1).originalStringValues());
    }
    session.runAfterwards(program);
    return 0;
  }
}
