package org.quorate.cli.pvesh;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.api.DownloadAnswer;
import org.quorate.api.MethodTable;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.FormatOptions;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cli.schema.ToolDefinition;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.Upid;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvesh}: any method of the REST API, as root. */
public final class Pvesh implements ToolDefinition {
  /** The commands that call a method, in the order of the help. */
  static final Map<String, Verb> VERBS = verbs();

  private static final String NO_OUTPUT = "nooutput";
  private static final String NO_PROXY = "noproxy";

  @Override
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec program =
        Commands.group(
            "pvesh",
            "Call the REST API from the command line.",
            "pvesh get /cluster/resources --type vm --output-format json",
            "pvesh create /nodes/node1/qemu/100/status/start",
            "pvesh usage /nodes/node1/qemu/100/config",
            "pvesh ls /nodes");
    program.addOption(
        Options.option(NO_OUTPUT, Type.BOOLEAN, "Print no result, but wait for a task."));
    program.addOption(noProxy());
    VERBS.forEach((name, verb) -> program.addSubcommand(name, verb(session, name, verb)));
    program.addSubcommand("ls", list(session));
    program.addSubcommand("usage", Usage.spec(session));
    program.addSubcommand(Completion.COMMAND, Completion.spec(session));
    return program;
  }

  @Override
  public Optional<String> completion() {
    return Optional.of(Completion.SCRIPT);
  }

  private static Map<String, Verb> verbs() {
    Map<String, Verb> verbs = new LinkedHashMap<>();
    verbs.put("get", Verb.GET);
    verbs.put("set", Verb.PUT);
    verbs.put("create", Verb.POST);
    verbs.put("delete", Verb.DELETE);
    return Collections.unmodifiableMap(verbs);
  }

  private static CommandSpec verb(CommandSession session, String name, Verb verb) {
    CommandSpec spec =
        Commands.command(
            name,
            "Send a "
                + verb
                + " request to an API path; pass parameters as --name value. Other options:"
                + " --output-format text|json|json-pretty|yaml, --human-readable 0, --noborder,"
                + " --noheader, --quiet or --nooutput, --noproxy (do not forward the request to another node).",
            parsed -> call(session, verb, parsed));
    // Parameters are whatever the path's method takes: the table checks them, not picocli.
    spec.parser().unmatchedOptionsArePositionalParams(true);
    spec.addPositional(words("<path> [--<parameter> <value>]", "The path, then its parameters."));
    return spec;
  }

  /** Any number of words. */
  static PositionalParamSpec words(String label, String description) {
    return PositionalParamSpec.builder()
        .index("0..*")
        .arity("1..*")
        .type(List.class)
        .auxiliaryTypes(String.class)
        .paramLabel(label)
        .description(description)
        .build();
  }

  static PositionalParamSpec path(String arity, String description) {
    return PositionalParamSpec.builder()
        .index("0")
        .arity(arity)
        .type(String.class)
        .paramLabel("<path>")
        .description(description)
        .build();
  }

  private static CommandSpec list(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "ls",
            "List the children of an API path. D marks a path with children; r, c, w and d show"
                + " that it supports get, create, set and delete.",
            parsed -> list(session, parsed),
            "pvesh ls /nodes/node1/qemu");
    spec.addPositional(path("0..1", "The API path (default: /)."));
    spec.addOption(noProxy());
    FormatOptions.offer(spec);
    return spec;
  }

  private static int list(CommandSession session, ParseResult parsed) throws Exception {
    String path = normal(parsed.matchedPositionalValue(0, "/"));
    FormatOptions output = FormatOptions.of(parsed, List.of());
    boolean noProxy = Options.isOn(parsed, NO_PROXY, precedes(parsed, NO_PROXY));
    List<ApiTree.Child> children =
        new ApiTree(
                session,
                listed -> {
                  if (noProxy) {
                    refuseOtherNodes(session, Verb.GET, listed);
                  }
                })
            .below(path);
    if (output.quiet() || precedes(parsed, NO_OUTPUT)) {
      return 0;
    }
    if (output.format() != OutputFormat.TEXT) {
      return output.show(
          session,
          children.stream()
              .map(child ->
                  new TreeMap<>(Map.of("capabilities", child.marks(), "name", child.name())))
              .toList(),
          parsed);
    }
    children.forEach(child -> session.out().println(child.marks() + "        " + child.name()));
    return 0;
  }

  private static OptionSpec noProxy() {
    return Options.option(NO_PROXY, Type.BOOLEAN, "Do not forward requests to another node.");
  }

  /** Whether a flag was given before the command: {@code pvesh --nooutput create}. */
  private static boolean precedes(ParseResult parsed, String flag) {
    return Options.isOn(parsed.commandSpec().root().commandLine().getParseResult(), flag, false);
  }

  private static int call(CommandSession session, Verb verb, ParseResult parsed) throws Exception {
    TypedRequest request =
        new TypedRequest(
            session.methods(), verb, parsed.matchedPositionalValue(0, List.<String>of()));
    if (request.asksForHelp()) {
      parsed.commandSpec().commandLine().usage(session.out());
      return 0;
    }
    FormatOptions output = request.output();
    boolean quiet = request.flag(NO_OUTPUT, precedes(parsed, NO_OUTPUT)) || output.quiet();
    if (request.flag(NO_PROXY, precedes(parsed, NO_PROXY))) {
      refuseOtherNodes(session, verb, request.path());
    }
    Object answer = session.calls().call(verb, request.path(), request.parameters());
    if (answer instanceof DownloadAnswer download) {
      throw download.refuse();
    }
    if (quiet) {
      return isTask(answer) && !output.quiet()
          ? TaskFollower.quietly(session, Upid.parse(String.valueOf(answer)))
          : 0;
    }
    if (output.format() == OutputFormat.TEXT && isTask(answer)) {
      int code = TaskFollower.show(session, answer);
      session.out().println(answer);
      return code;
    }
    if (output.format() != OutputFormat.TEXT) {
      return output.show(session, answer, parsed);
    }
    int code = 0;
    for (Object table : AnswerTables.of(request.path(), answer)) {
      code = Math.max(code, output.show(session, table, parsed));
    }
    return code;
  }

  private static void refuseOtherNodes(CommandSession session, Verb verb, String path) {
    MethodTable.Found found = MethodTable.find(session.methods(), verb, path);
    String node = found.variables().getOrDefault("node", "localhost");
    boolean here = node.equals("localhost") || node.equals(session.node().value());
    if (found.method().target() == Target.NAMED_NODE && !here) {
      throw new InvalidInput(
          "cannot forward the request to node '" + Quoted.of(node) + "': --noproxy is set");
    }
  }

  private static boolean isTask(@Nullable Object answer) {
    try {
      return answer instanceof String text && !Upid.parse(text).type().isEmpty();
    } catch (InvalidInput other) {
      return false;
    }
  }

  static String normal(String path) {
    String trimmed = path.replaceAll("/+", "/").replaceAll("/$", "");
    return trimmed.startsWith("/") ? trimmed : "/" + trimmed;
  }

  /** The options of its calls that are no parameters of a method. */
  public static List<String> ownOptions() {
    return TypedRequest.OWN;
  }
}
