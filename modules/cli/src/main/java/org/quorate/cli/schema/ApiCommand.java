package org.quorate.cli.schema;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.ListColumns;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * A command that is one API call: its positional arguments and options are the method's variables
 * and parameters, so the schema is written once and help, checks and REST agree.
 */
public final class ApiCommand {
  private static final Pattern VARIABLE = Pattern.compile("\\{([a-z_-]+)}");

  /** Prints a response and returns the exit code. */
  public interface Renderer {
    int show(CommandSession session, @Nullable Object answer, ParseResult parsed) throws Exception;
  }

  /** Makes the call, for commands that need more than their arguments. */
  public interface Caller {
    /**
     * @param parameters what was typed, positional arguments included
     * @param path with its variables filled in
     */
    int call(Map<String, String> parameters, String path) throws Exception;
  }

  /** Gets the answer, for commands that choose their call but print as all others do. */
  public interface Query {
    /** The arguments are those of {@link Caller#call}. */
    @Nullable Object answer(Map<String, String> parameters, String path) throws Exception;
  }

  /** Converts an argument to the API's format. */
  public interface Converter {
    String convert(CommandSession session, String typed) throws Exception;
  }

  private final String name;
  private final Verb verb;
  private final String path;
  private final List<String> positional = new ArrayList<>();
  private final List<String> eitherWay = new ArrayList<>();
  private final List<String> examples = new ArrayList<>();
  private final Map<String, String> fixed = new LinkedHashMap<>();
  private final List<String> asked = new ArrayList<>();
  private final Map<String, Converter> converters = new LinkedHashMap<>();
  private @Nullable Caller caller;
  private Renderer renderer = (session, answer, parsed) -> TaskFollower.show(session, answer);
  private boolean outputFormat;
  private boolean table;
  private @Nullable Query query;
  private final List<OptionSpec> additional = new ArrayList<>();
  private boolean readsWithoutOptions;
  private boolean optionsOffered = true;
  private final List<String> offered = new ArrayList<>();
  private @Nullable String rest;
  private @Nullable String description;

  private ApiCommand(String name, Verb verb, String path) {
    this.name = name;
    this.verb = verb;
    this.path = path;
  }

  /**
   * @param path the method's template; {@code {node}} becomes the local node unless it is
   *     positional
   */
  public static ApiCommand of(String name, Verb verb, String path) {
    return new ApiCommand(name, verb, path);
  }

  /** The command's arguments in order: variables of the path or required parameters. */
  public ApiCommand arguments(String... names) {
    positional.addAll(List.of(names));
    return this;
  }

  /** An argument that can be left out, or be given as an option. */
  public ApiCommand eitherWay(String parameter) {
    eitherWay.add(parameter);
    return this;
  }

  public ApiCommand example(String line) {
    examples.add(line);
    return this;
  }

  /** A parameter the command always gives. */
  public ApiCommand fixed(String parameter, String value) {
    fixed.put(parameter, value);
    return this;
  }

  /** Sets the description, if it differs from the method's. */
  public ApiCommand described(String text) {
    description = text;
    return this;
  }

  /** Takes its arguments only, none of the method's other parameters. */
  public ApiCommand only() {
    optionsOffered = false;
    return this;
  }

  /** Takes only these of the method's other parameters. */
  public ApiCommand offering(String... names) {
    offered.addAll(List.of(names));
    return this;
  }

  /** Collects all remaining arguments in this list parameter. */
  public ApiCommand rest(String parameter) {
    rest = parameter;
    return this;
  }

  /**
   * A parameter whose argument differs from its API form, such as a file name for the file's text.
   */
  public ApiCommand converted(String parameter, Converter converter) {
    converters.put(parameter, converter);
    return this;
  }

  /** Required parameters that the command prompts for if they are missing. */
  public ApiCommand asked(String... parameters) {
    asked.addAll(List.of(parameters));
    return this;
  }

  public ApiCommand calling(Caller calls) {
    caller = calls;
    return this;
  }

  public ApiCommand querying(Query answers) {
    query = answers;
    return this;
  }

  /** An option that the method does not declare. A {@link Caller} finds it among the parameters. */
  public ApiCommand with(OptionSpec option) {
    additional.add(option);
    return this;
  }

  /** Prints the answer as {@code pvesh} does, with the {@link FormatOptions}. */
  public ApiCommand table() {
    return table((session, answer, parsed) ->
        FormatOptions.of(parsed, ListColumns.of(verb, path)).show(session, answer, parsed));
  }

  /** As {@link #table()}, with a renderer of text that applies these options itself. */
  public ApiCommand table(Renderer text) {
    table = true;
    return show(text);
  }

  /** Without any parameter, the command calls the path's GET method instead. */
  public ApiCommand readingWithoutOptions() {
    readsWithoutOptions = true;
    return this;
  }

  /** Sets the renderer and adds {@code --output-format}. */
  public ApiCommand show(Renderer text) {
    renderer = text;
    outputFormat = true;
    return this;
  }

  /** The picocli command, for one session. */
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    Method method = method(session);
    Parameters parameters =
        method == null || !optionsOffered ? Parameters.none() : method.parameters();
    CommandSpec spec =
        Commands.command(
            name,
            description(method),
            parsed -> run(session, parsed),
            examples.toArray(String[]::new));
    for (int i = 0; i < positional.size(); i++) {
      PositionalParamSpec argument = Options.positional(i, positional.get(i), parameters);
      spec.addPositional(
          eitherWay.contains(positional.get(i))
              ? argument.toBuilder().arity("0..1").required(false).build()
              : argument);
    }
    if (rest != null) {
      spec.addPositional(Options.rest(positional.size(), rest, parameters));
    }
    for (Parameters.Declared declared : parameters.declared()) {
      if (isOption(declared.name())) {
        spec.addOption(
            asked.contains(declared.name())
                ? Options.option(declared).toBuilder().required(false).build()
                : Options.option(declared));
      }
    }
    if (offered.isEmpty()) {
      Options.family(parameters, arguments).forEach(spec::addOption);
      Options.describeFamilies(spec, parameters);
    }
    additional.forEach(spec::addOption);
    if (table) {
      FormatOptions.offer(spec);
    } else if (outputFormat) {
      spec.addOption(Options.outputFormat());
    }
    return spec;
  }

  private boolean isOption(String parameter) {
    return (!positional.contains(parameter) || eitherWay.contains(parameter))
        && !fixed.containsKey(parameter)
        && (offered.isEmpty() || offered.contains(parameter));
  }

  private int run(CommandSession session, ParseResult parsed) throws Exception {
    Map<String, String> given = new LinkedHashMap<>(fixed);
    for (var option : parsed.matchedOptions()) {
      String parameter = Options.parameterName(option);
      if (parameter != null) {
        String typed = Options.value(option);
        Converter converter = converters.get(parameter);
        given.put(parameter, converter == null ? typed : converter.convert(session, typed));
      }
    }
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("node", session.node().value());
    for (int i = 0; i < positional.size(); i++) {
      Converter converter = converters.get(positional.get(i));
      String typed = parsed.matchedPositionalValue(i, "");
      String value = converter == null ? typed : converter.convert(session, typed);
      if (path.contains("{" + positional.get(i) + "}")) {
        variables.put(positional.get(i), value);
      } else if (parsed.hasMatchedPositional(i)) {
        given.put(positional.get(i), value);
      }
    }
    if (rest != null && parsed.hasMatchedPositional(positional.size())) {
      given.put(rest, String.join(",", parsed.matchedPositional(positional.size()).stringValues()));
    }
    if (caller != null) {
      return caller.call(given, fill(variables));
    }
    Verb used = readsWithoutOptions && given.isEmpty() ? Verb.GET : verb;
    // Checked before the call: a new token's secret can be shown only once.
    boolean quiet = table && FormatOptions.of(parsed, List.of()).quiet();
    Object answer =
        query == null
            ? session.calls().call(used, fill(variables), given)
            : query.answer(given, fill(variables));
    return quiet
        ? 0
        : Options.format(parsed)
            .map(OutputFormat::renderer)
            .orElse(renderer)
            .show(session, answer, parsed);
  }

  public String name() {
    return name;
  }

  private String description(@Nullable Method method) {
    if (description != null) {
      return description;
    }
    return method == null ? "" : method.description();
  }

  private @Nullable Method method(CommandSession session) {
    return session.methods().stream()
        .filter(method -> method.verb() == verb && method.path().equals(path))
        .findFirst()
        .orElse(null);
  }

  private String fill(Map<String, String> variables) {
    Matcher matcher = VARIABLE.matcher(path);
    StringBuilder filled = new StringBuilder();
    while (matcher.find()) {
      String value = variables.getOrDefault(matcher.group(1), "");
      matcher.appendReplacement(filled, Matcher.quoteReplacement(PathText.encode(value)));
    }
    return matcher.appendTail(filled).toString();
  }
}
