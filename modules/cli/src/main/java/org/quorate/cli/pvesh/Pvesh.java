package org.quorate.cli.pvesh;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.TextStyle;
import org.quorate.cli.schema.Abbreviation;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.cli.schema.Program;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.Upid;
import org.quorate.model.config.Flag;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvesh}: any method of the REST API, as root. */
public final class Pvesh implements Program {
  /** The commands that call a method, in the order of the help. */
  static final Map<String, Verb> VERBS = verbs();

  /** Options of these commands that are not API parameters. */
  static final List<String> OWN =
      List.of("output-format", "quiet", "noproxy", "human-readable", "noborder", "noheader");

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
                + " --noheader, --quiet, --noproxy (do not forward the request to another node).",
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
            parsed -> {
              String path = normal(parsed.matchedPositionalValue(0, "/"));
              new ApiTree(session)
                  .below(path)
                  .forEach(
                      child -> session.out().println(child.marks() + "        " + child.name()));
              return 0;
            },
            "pvesh ls /nodes/node1/qemu");
    spec.addPositional(path("0..1", "The API path (default: /)."));
    return spec;
  }

  private static int call(CommandSession session, Verb verb, ParseResult parsed) throws Exception {
    List<String> words = parsed.matchedPositionalValue(0, List.<String>of());
    if (words.isEmpty()) {
      throw new InvalidInput("missing API path, for example /nodes: see 'pvesh ls /'");
    }
    String path = normal(words.getFirst());
    Map<String, String> parameters =
        writtenOut(session, verb, path, parameters(words.subList(1, words.size())));
    String named = parameters.remove("output-format");
    OutputFormat format = named == null ? OutputFormat.TEXT : OutputFormat.of(named);
    boolean quiet = flag(parameters, "quiet", false);
    TextStyle style =
        new TextStyle(
            flag(parameters, "human-readable", true),
            !flag(parameters, "noborder", false),
            !flag(parameters, "noheader", false));
    if (flag(parameters, "noproxy", false)) {
      refuseOtherNodes(session, verb, path);
    }
    Object answer = session.calls().call(verb, path, parameters);
    if (quiet) {
      return 0;
    }
    if (format == OutputFormat.TEXT && isTask(answer)) {
      int code = TaskFollower.show(session, answer);
      session.out().println(answer);
      return code;
    }
    return format.renderer(style).show(session, answer, parsed);
  }

  private static Map<String, String> parameters(List<String> words) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (!word.matches("(?s)--?[A-Za-z].*")) {
        throw new InvalidInput("'" + Quoted.of(word) + "' is not a parameter: write --name value");
      }
      String name = word.replaceFirst("^--?", "");
      int equals = name.indexOf('=');
      if (equals > 0) {
        add(parameters, name.substring(0, equals), name.substring(equals + 1));
      } else if (i + 1 < words.size() && !words.get(i + 1).startsWith("--")) {
        add(parameters, name, words.get(++i));
      } else {
        add(parameters, name, "1");
      }
    }
    return parameters;
  }

  /** The command's own options may be spelled with '_' too; a repeated parameter is a list. */
  private static void add(Map<String, String> parameters, String name, String value) {
    String own = name.replace('_', '-');
    parameters.merge(OWN.contains(own) ? own : name, value, (one, next) -> one + "\0" + next);
  }

  /** Expands abbreviated parameters. Unknown ones are left for the method to reject. */
  private static Map<String, String> writtenOut(
      CommandSession session, Verb verb, String path, Map<String, String> given) {
    List<String> names = new ArrayList<>(OWN);
    try {
      MethodTable.find(session.methods(), verb, path).method().parameters().declared().stream()
          .map(Parameters.Declared::name)
          .forEach(names::add);
    } catch (ApiException unknownPath) {
      return given; // the call reports the error
    }
    Map<String, String> out = new LinkedHashMap<>();
    given.forEach(
        (name, value) -> {
          boolean numbered = name.matches("[a-z]+[0-9]+");
          out.put(numbered ? name : Abbreviation.find(name, names).orElse(name), value);
        });
    return out;
  }

  private static boolean flag(Map<String, String> parameters, String name, boolean fallback) {
    @Nullable String value = parameters.remove(name);
    if (value == null) {
      return fallback;
    }
    Type.BOOLEAN
        .refusal(value)
        .ifPresent(
            why -> {
              throw ApiException.parameter(name, why);
            });
    return Flag.isOn(value);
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
}
