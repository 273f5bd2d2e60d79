package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.Programs;
import org.quorate.cli.pvesh.Pvesh;
import org.quorate.cli.schema.Abbreviation;
import org.quorate.cli.schema.ShortOptions;
import org.quorate.cli.training.CapturedSession;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What was written against a released version keeps working: its commands with their options, its
 * REST methods with their parameters and the values these take. The lists in {@code released/} are
 * of the released version, without values that it refused all the same and without options that its
 * help only mentioned in a sentence. They only grow.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasedInterfacesTest {
  private static final List<String> RELEASES = Releases.ALL;

  /** Parameters that a release declared only to refuse every value. */
  private static final Set<String> WERE_REFUSED =
      Set.of("otel-max-body-size", "otel-timeout", "otel-verify-ssl");

  /** Booleans that a release declared as strings, of which it took only the words for "off". */
  private static final List<String> TOOK_ONLY_OFF =
      List.of(
          "POST /cluster/backup: stop was string",
          "POST /nodes/{node}/vzdump: stop was string",
          "PUT /cluster/backup/{id}: stop was string",
          "POST /nodes/{node}/qemu: live-restore was string",
          "POST /nodes/{node}/qemu/{vmid}/migrate: force was string",
          "POST /nodes/{node}/qemu/{vmid}/migrate: with-conntrack-state was string",
          "POST /nodes/{node}/qemu/{vmid}/status/start: with-conntrack-state was string");

  /** {@code name:type:required}, or {@code /expression/:type} for a family of names. */
  private static final Pattern PARAMETER =
      Pattern.compile(
          "(?:/(?<family>.+)/:(?<kind>[^:]+)|(?<name>[^/:][^:]*):(?<type>.+):(?<need>required|optional))");

  /** {@code integer[1,9]}, {@code string[0,64]~[a-z]+}: minimum, maximum and pattern. */
  private static final Pattern LIMITS =
      Pattern.compile("(?<kind>integer|string)\\[(?<min>\\d+),(?<max>\\d+)](?:~(?<pattern>.+))?");

  /** The releases that a cluster may be upgraded from. */
  private static final List<String> RECENT_RELEASES = Releases.since("0.3.0");

  /** By the release that had them; docs/upgrading.md lists them. */
  private static final Map<String, Set<String>> LOST_ABBREVIATIONS =
      Map.of("0.3.0", Set.of("vzdump --stop"));

  /** A path that each command of {@code pvesh} can call. */
  private static final Map<String, String> PVESH_PATHS =
      Map.of("get", "/version", "set", "/cluster/options", "create", "/pools", "delete", "/pools");

  private ApiDaemon daemon;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    daemon = Product.start(directory);
    Recording.saveIfAsked("methods.tsv", () -> InterfaceLists.methods(daemon.methods().stream()));
    Recording.saveIfAsked(
        "commands.txt",
        () -> InterfaceLists.commands(program -> spec(program, InterfaceLists.NUMBERED)));
  }

  @AfterAll
  void stop() throws IOException {
    daemon.close();
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void everyMethodTakesWhatItTook(String release) throws IOException {
    List<String> broken = new ArrayList<>();
    for (String line : released(release + "/methods.tsv")) {
      String[] fields = line.split("\t", -1);
      String called = fields[0] + " " + fields[1];
      Optional<Method> method =
          daemon.methods().stream()
              .filter(m -> (m.verb() + " " + m.path()).equals(called))
              .findFirst();
      if (method.isEmpty()) {
        broken.add(called + " is gone");
      } else {
        differences(method.get().parameters(), fields[2]).forEach(d -> broken.add(called + d));
      }
    }
    broken.removeAll(TOOK_ONLY_OFF);
    assertThat(broken).isEmpty();
  }

  private static List<String> differences(Parameters now, String before) {
    List<String> found = new ArrayList<>();
    List<String> known = new ArrayList<>();
    for (String parameter : before.split("; ?")) {
      if (parameter.isEmpty()) {
        continue;
      }
      Matcher fields = PARAMETER.matcher(parameter);
      assertThat(fields.matches()).as(parameter).isTrue();
      if (fields.group("family") != null) {
        if (now.families().stream()
            .noneMatch(f -> f.names().pattern().equals(fields.group("family")))) {
          found.add(": no parameters " + fields.group("family"));
        }
        continue;
      }
      known.add(fields.group("name"));
      Optional<Parameters.Declared> declared =
          now.declared().stream().filter(d -> d.name().equals(fields.group("name"))).findFirst();
      if (declared.isEmpty()) {
        found.add(": no parameter " + fields.group("name"));
      } else {
        if (declared.get().required() && fields.group("need").equals("optional")) {
          found.add(": " + fields.group("name") + " is required now");
        }
        if (!WERE_REFUSED.contains(fields.group("name"))
            && !accepts(declared.get(), fields.group("type"))) {
          found.add(": " + fields.group("name") + " was " + fields.group("type"));
        }
      }
    }
    now.declared().stream()
        .filter(d -> d.required() && !known.contains(d.name()))
        .forEach(d -> found.add(": " + d.name() + " is new and required"));
    return found;
  }

  /** Whether every value that was valid in the release is still valid. */
  private static boolean accepts(Parameters.Declared now, String before) {
    if (before.startsWith("(")) {
      return Arrays.stream(before.substring(1, before.length() - 1).split("\\|"))
          .allMatch(value -> now.type().refusal(value).isEmpty());
    }
    Matcher limits = LIMITS.matcher(before);
    if (!limits.matches()) {
      return now.type().schema().equals(before) || now.type().schema().equals("string");
    }
    if (limits.group("kind").equals("integer")) {
      return now.type().refusal(limits.group("min")).isEmpty()
          && now.type().refusal(limits.group("max")).isEmpty();
    }
    return switch (now.type()) {
      case Type.Text(int min, int max, var pattern, _) ->
          min <= Integer.parseInt(limits.group("min"))
              && max >= Integer.parseInt(limits.group("max"))
              && (pattern == null
                  // The same expression, possibly followed by alternatives.
                  || (pattern.pattern() + "|").startsWith(limits.group("pattern") + "|"));
      case Type.Items() -> true;
      case Type other -> false;
    };
  }

  /** The releases have most lines in common, so they are checked together. */
  @Test
  void everyCommandTakesItsOptions() throws IOException {
    List<String> broken = new ArrayList<>();
    Set<String> lines = new LinkedHashSet<>();
    for (String release : RELEASES) {
      lines.addAll(released(release + "/commands.txt"));
    }
    // Families of options (--net0 ...) are declared as far as they are typed.
    List<String> typed =
        lines.stream().map(line -> line.substring(line.lastIndexOf(' ') + 1)).distinct().toList();
    Map<String, CommandSpec> programs = new HashMap<>();
    for (String line : lines) {
      List<String> words = List.of(line.split(" "));
      Optional<List<String>> invocation = invocation(words);
      if (invocation.isPresent()) {
        if (new Programs().run(invocation.get(), terminal()) != 0) {
          broken.add(line);
        }
        continue;
      }
      CommandSpec command = programs.computeIfAbsent(words.getFirst(), name -> spec(name, typed));
      for (String word : words.subList(1, words.size())) {
        if (word.equals(".")) {
          continue;
        }
        if (word.startsWith("-")) {
          if (command.findOption(word) == null) {
            broken.add(line);
          }
          break;
        }
        CommandLine next = command.subcommands().get(word);
        if (next == null) {
          broken.add(line);
          break;
        }
        command = next.getCommandSpec();
      }
    }
    assertThat(broken).isEmpty();
  }

  /** A new option must not take over a prefix that was unique in a recent release. */
  @ParameterizedTest
  @FieldSource("RECENT_RELEASES")
  void everyAbbreviationKeepsItsMeaning(String release) throws IOException {
    Map<List<String>, Set<String>> commands = new HashMap<>();
    for (String line : released(release + "/commands.txt")) {
      List<String> words = List.of(line.split(" "));
      if (words.getLast().startsWith("--") && invocation(words).isEmpty()) {
        commands
            .computeIfAbsent(words.subList(0, words.size() - 1), _ -> new TreeSet<>())
            .add(words.getLast().replace('_', '-'));
      }
    }
    Map<String, CommandSpec> programs = new HashMap<>();
    Set<String> changed = new TreeSet<>();
    commands.forEach((command, options) -> {
      CommandSpec program =
          programs.computeIfAbsent(command.getFirst(), name -> spec(name, List.of()));
      for (String option : options) {
        // Numbered options, such as --net0, never had abbreviations.

        for (int end = 3; end < option.length() && !option.matches(".*[a-z]0"); end++) {
          String prefix = option.substring(0, end);
          if (options.stream().filter(one -> one.startsWith(prefix)).count() == 1
              && !keepsMeaning(program, command, prefix, option)) {
            changed.add(String.join(" ", command) + " " + prefix);
          }
        }
      }
    });
    assertThat(changed)
        .containsExactlyInAnyOrderElementsOf(LOST_ABBREVIATIONS.getOrDefault(release, Set.of()));
  }

  @ParameterizedTest
  @FieldSource("RECENT_RELEASES")
  void everyAbbreviationOfPveshKeepsItsMeaning(String release) throws IOException {
    List<String> own =
        List.of("output-format", "quiet", "noproxy", "human-readable", "noborder", "noheader");
    Set<String> changed = new TreeSet<>();
    for (String line : released(release + "/methods.tsv")) {
      String[] fields = line.split("\t", -1);
      Set<String> before = new TreeSet<>(own);
      for (String parameter : fields[2].split("; ?", -1)) {
        Matcher declared = PARAMETER.matcher(parameter);
        if (declared.matches() && declared.group("name") != null) {
          before.add(declared.group("name"));
        }
      }
      Map<String, Type> types = new HashMap<>();
      daemon.methods().stream()
          .filter(
              method -> (method.verb() + " " + method.path()).equals(fields[0] + " " + fields[1]))
          .forEach(method ->
              method.parameters().declared().forEach(one -> types.put(one.name(), one.type())));
      Set<String> now = new TreeSet<>(types.keySet());
      now.addAll(Pvesh.ownOptions());
      for (String name : before) {
        for (int end = 1; end < name.length(); end++) {
          String prefix = name.substring(0, end);
          if (meaning(prefix, before, types).equals(name)
              && !meaning(prefix, now, types).equals(name)) {
            changed.add(fields[0] + " " + fields[1] + " --" + prefix);
          }
        }
      }
    }
    assertThat(changed).allMatch(lost -> release.equals("0.3.0") && lost.endsWith(" --stop"));
  }

  private static String meaning(String prefix, Set<String> names, Map<String, Type> types) {
    try {
      return Abbreviation.find(prefix, names, name -> types.get(name) instanceof Type.NotHere)
          .orElse("");
    } catch (InvalidInput ambiguous) {
      return "";
    }
  }

  private static boolean keepsMeaning(
      CommandSpec program, List<String> command, String prefix, String option) {
    List<String> words = new ArrayList<>(command.subList(1, command.size()));
    words.add(prefix + "=0");
    try {
      List<String> expanded = ShortOptions.writtenOut(program, words);
      // pvesh gets its options after a delimiter, and expands them itself.
      return expanded.size() > words.size()
          || expanded.getLast().replace('_', '-').equals(option + "=0");
    } catch (InvalidInput ambiguous) {
      // The list lacks --numa0, with which the prefixes of --numa were ambiguous before.
      return option.equals("--numa");
    }
  }

  /**
   * A command line that uses what a program does not declare to picocli: the command {@code help},
   * and the options that {@code pvesh} parses itself.
   */
  private static Optional<List<String>> invocation(List<String> words) {
    String command = words.get(1);
    String option = words.getLast();
    if (command.equals("help") && option.matches("--?extra[-_]args")) {
      return Optional.of(List.of(words.getFirst(), command, option, "help"));
    }
    if (command.equals("help")) {
      return Optional.of(option.equals(".") ? words.subList(0, 2) : words);
    }
    if (words.getFirst().equals("pvesh")
        && PVESH_PATHS.containsKey(command)
        && option.startsWith("--")
        && !option.equals("--help")) {
      String value = option.equals("--output-format") ? "json" : "1";
      return Optional.of(List.of("pvesh", command, PVESH_PATHS.get(command), option, value));
    }
    return Optional.empty();
  }

  private CommandSpec spec(String program, List<String> typed) {
    return Programs.find(program).orElseThrow().spec(terminal(), typed);
  }

  private static List<String> released(String file) throws IOException {
    try (InputStream in = ReleasedInterfacesTest.class.getResourceAsStream("released/" + file)) {
      List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
      assertThat(lines).hasSizeGreaterThan(50);
      return lines;
    }
  }

  /** A terminal whose calls take no parameters. */
  private CommandSession terminal() {
    return new CapturedSession(
        new NodeName("node1"),
        daemon.methods(),
        (verb, path, parameters) -> {
          if (!parameters.isEmpty()) {
            throw new IllegalArgumentException("unknown options: " + parameters.keySet());
          }
          return null;
        });
  }
}
