package org.quorate.cli.pvesh;

import java.util.ArrayList;
import java.util.List;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.schema.Permissions;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Unsupported;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvesh usage}: what the methods of a path take. */
final class Usage {
  private static final String VERBOSE = "--verbose";
  private static final String COMMAND = "--command";

  private Usage() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "usage",
            "Show the methods of an API path and their parameters.",
            parsed -> show(session, parsed),
            "pvesh usage /nodes/node1/qemu/100/config",
            "pvesh usage /access/users --command create --verbose");
    spec.addPositional(Pvesh.path("1", "The API path."));
    spec.addOption(
        OptionSpec.builder(VERBOSE, "-verbose", "-v")
            .arity("0..1")
            .type(String.class)
            .fallbackValue("1")
            .paramLabel("<0|1>")
            .description("Also show parameter descriptions and required permissions.")
            .build());
    spec.addOption(
        OptionSpec.builder(COMMAND, "-command")
            .type(String.class)
            .paramLabel("<command>")
            .completionCandidates(Pvesh.VERBS.keySet())
            .description("Show only this method: get, set, create or delete.")
            .build());
    spec.addOption(
        Unsupported.option(
            "returns",
            "the methods have no schema of their answers: see an answer with 'pvesh get PATH --output-format json-pretty'"));
    return spec;
  }

  private static int show(CommandSession session, ParseResult parsed) {
    String path = Pvesh.normal(parsed.matchedPositionalValue(0, "/"));
    String only = parsed.matchedOptionValue(COMMAND, "");
    boolean verbose = Flag.isOn(parsed.matchedOptionValue(VERBOSE, "0"));
    if (!only.isEmpty() && !Pvesh.VERBS.containsKey(only)) {
      throw new InvalidInput(
          "unknown command '" + Quoted.of(only) + "': use get, set, create or delete");
    }
    MethodTable table = new MethodTable(List.of(session::methods));
    List<String> lines = new ArrayList<>();
    Pvesh.VERBS.forEach((command, verb) -> {
      if (only.isEmpty() || only.equals(command)) {
        lines.addAll(lines(table, command, verb, path, verbose));
      }
    });
    if (lines.isEmpty()) {
      throw new InvalidInput(
          "there is no method" + (only.isEmpty() ? "" : " '" + only + "'") + " at '" + path + "'");
    }
    lines.forEach(session.out()::println);
    return 0;
  }

  private static List<String> lines(
      MethodTable table, String command, Verb verb, String path, boolean verbose) {
    Method method;
    try {
      method = table.find(verb, path).method();
    } catch (ApiException none) {
      return List.of();
    }
    Parameters parameters = method.parameters();
    List<String> lines = new ArrayList<>();
    StringBuilder first = new StringBuilder("USAGE: pvesh " + command + " " + path);
    parameters.declared().stream()
        .filter(Parameters.Declared::required)
        .forEach(one -> first.append(" --").append(one.name()).append(' ').append(value(one)));
    boolean options =
        !parameters.families().isEmpty()
            || parameters.declared().stream().anyMatch(one -> !one.required());
    lines.add(options ? first + " [OPTIONS]" : first.toString());
    if (verbose) {
      lines.add("  " + method.description());
      lines.add("  For " + Permissions.sentence(method.permission()) + ".");
    }
    for (Parameters.Declared one : parameters.declared()) {
      if (verbose || !one.required()) {
        lines.add("  --" + one.name() + " " + value(one));
        if (verbose) {
          lines.add("      " + one.description());
        }
      }
    }
    for (Parameters.Family family : parameters.families()) {
      lines.add("  --" + family.names().pattern() + " <" + family.type().schema() + ">");
      if (verbose) {
        lines.add("      " + family.description());
      }
    }
    lines.add("");
    return lines;
  }

  private static String value(Parameters.Declared parameter) {
    return switch (parameter.type()) {
      case Type.OneOf(List<String> values) -> "<" + String.join(" | ", values) + ">";
      case Type.Whole(long min, long max) -> "<integer> (" + range(min, max) + ")";
      case Type.Items() -> "<list>";
      case Type other -> "<" + other.schema() + ">";
    };
  }

  private static String range(long min, long max) {
    return max >= Integer.MAX_VALUE ? min + " - N" : min + " - " + max;
  }

  /** Values for completion: those of an enumeration, and of a flag. */
  static List<String> values(Parameters.Declared parameter) {
    return switch (parameter.type()) {
      case Type.OneOf(List<String> values) -> values;
      case Type.Bool() -> List.of("0", "1");
      case Type other -> List.of();
    };
  }
}
