package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Verb;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.local.LocalCalls;
import org.quorate.cli.Programs;
import org.quorate.cli.training.CapturedSession;
import org.quorate.dist.ManualPage.Command;
import org.quorate.dist.ManualPage.Option;
import org.quorate.dist.ManualPage.Support;
import org.quorate.model.NodeName;
import org.quorate.model.config.Flag;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Each command and option of Proxmox VE's manual pages is implemented, refused with a reason, or
 * reported to have no effect, as {@code manual-pages.txt} lists it.
 *
 * <p>The options are typed into the real programs with the daemon's method table. One counts as
 * implemented if it reaches a method that declares it, or changes the command's calls or output.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ManualPagesTest {
  private static final String UPID = "UPID:node1:00000001:00000001:5F000000:vzdump:100:root@pam:";

  /** Values that the programs check themselves. All others get {@code -}, also standard input. */
  private static final Map<String, String> VALUES =
      Map.ofEntries(
          Map.entry("vmid", "100"),
          Map.entry("timeout", "0"),
          Map.entry("pvesm add port", "3260"),
          Map.entry("volume", "local:vm-100-disk-0"),
          Map.entry("source", "local:import/a.ova"),
          Map.entry("storage", "other"),
          Map.entry("hostname", "127.0.0.1"),
          Map.entry("output-format", "json"),
          Map.entry("escape", "^B"),
          Map.entry("extra-args", "help"),
          Map.entry("command", "get"),
          Map.entry("delete", "cores"),
          Map.entry("format", "raw"),
          Map.entry("pvesm import format", "raw+size"),
          Map.entry("api_path", "/nodes/node2/network"),
          Map.entry("pvesh ls api_path", "/nodes/node2/qemu"));

  /** Options without which a command makes no call, or would connect to its peer. */
  private static final Map<String, String> NEEDED =
      Map.of("pvecm add", "fingerprint", "qm import", "storage", "pvecm updatecerts", "force");

  private static final Set<String> ON_BY_DEFAULT = Set.of("human-readable", "synchronous");

  /** These are read, but the answers of this test leave them nothing to change. */
  private static final Set<String> NOT_OBSERVABLE =
      Set.of(
          "pvesh ls human-readable",
          "pvesh ls noborder",
          "pvesh ls noheader", // prints no table
          "pve-firewall simulate verbose", // no filter on the way
          "qm guest exec timeout",
          "qm wait timeout", // nothing to wait for
          "qm terminal escape"); // no serial port

  private static final Map<String, Object> ROW =
      new TreeMap<>(
          Map.of(
              "size",
              4096,
              "vmid",
              100,
              "status",
              "stopped",
              "exitstatus",
              "OK",
              "words",
              List.of("kvm", "-S"),
              "missing",
              List.of(),
              "create-args",
              Map.of("cores", 1),
              "disks",
              Map.of("scsi0", "a"),
              "n",
              1,
              "t",
              "log"));

  private List<Method> methods;
  private final Map<String, CommandSpec> programs = new HashMap<>();

  @BeforeAll
  void readTheMethodTable(@TempDir Path directory) throws IOException {
    try (ApiDaemon daemon = Product.start(directory)) {
      methods = daemon.methods();
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("org.quorate.dist.ManualPage#commands")
  void isImplementedOrRefusedWithAReason(Command command) {
    if (command.refused()) {
      Outcome outcome = run(command, command.options());
      assertThat(outcome.printed()).containsPattern("is not supported: .{20}");
      assertThat(outcome.exitCode()).isEqualTo(255);
      assertThat(outcome.sent()).isEmpty();
      return;
    }
    takesItsArguments(command);
    if (command.options().isEmpty()) {
      return; // not run: some of these use this host's Corosync or files
    }
    // One run settles all options that are passed on; the others need a run each.
    Outcome together =
        run(
            command,
            command.options().stream()
                .filter(one -> one.support() != Support.REFUSED && !one.name().equals("dryrun"))
                .toList());
    List<String> wrong = new ArrayList<>();
    for (Option option : command.options()) {
      Support found = reported(option, together).orElseGet(() -> alone(command, option));
      if (found != option.support()) {
        wrong.add("--" + option.name() + " is " + found);
      }
    }
    assertThat(wrong).as(command.name()).isEmpty();
  }

  private void takesItsArguments(Command command) {
    List<String> words = List.of(command.name().split(" "));
    if (words.getLast().equals("help")) {
      assertThat(run(command, List.of()).printed()).startsWith("Usage: " + words.getFirst());
      return;
    }
    CommandSpec spec =
        programs.computeIfAbsent(
            words.getFirst(),
            name -> Programs.find(name).orElseThrow().spec(session(new ArrayList<>()), List.of()));
    for (String word : words.subList(1, words.size())) {
      assertThat(spec.subcommands().keySet()).contains(word);
      spec = spec.subcommands().get(word).getCommandSpec();
    }
    assertThat(spec.usageMessage().hidden()).isFalse();
    assertThat(spec.positionalParameters()).hasSizeGreaterThanOrEqualTo(command.arguments().size());
    if (command.name().equals("qm monitor")) { // built differently without a monitor command
      assertThat(run(command, List.of()).exitCode()).isZero();
    } else {
      assertThat(spec.positionalParameters().stream().filter(one -> one.arity().min() > 0).count())
          .as("required arguments")
          .isLessThanOrEqualTo(
              command.arguments().stream().filter(one -> one.startsWith("<")).count());
    }
  }

  private Support alone(Command command, Option option) {
    Outcome with = run(command, List.of(option));
    if (with.printed().matches("(?s).*(See '[^']* --help'\\.|is ambiguous: [^\n]*)\n")) {
      return Support.UNKNOWN;
    }
    if (with.exitCode() == 255
        && with.sent().isEmpty()
        && with.printed().matches("400 .*\n" + option.name() + ": .{20,}\n")) {
      return Support.REFUSED;
    }
    if (NOT_OBSERVABLE.contains(command.original() + " " + option.name())) {
      return Support.IMPLEMENTED;
    }
    return reported(option, with)
        .orElseGet(() ->
            with.equals(run(command, List.of(), option.name()))
                ? Support.SILENTLY_IGNORED
                : Support.IMPLEMENTED);
  }

  /** What the command, or the method that got the option, says about it. */
  private Optional<Support> reported(Option option, Outcome outcome) {
    String name = option.name();
    if (outcome.printed().contains("'" + name + "' has no effect: ")) {
      return Optional.of(Support.NO_EFFECT);
    }
    return outcome.sent().stream()
        .filter(call -> call.parameters().containsKey(name))
        .findFirst()
        .map(call ->
            !option.takesValue() && Flag.parse(call.parameters().get(name)).isEmpty()
                ? Support.UNKNOWN // the flag took the next option for its value
                : declared(
                    name,
                    MethodTable.find(methods, call.verb(), call.path()).method().parameters()));
  }

  private static Support declared(String name, Parameters schema) {
    return Stream.concat(
            schema.declared().stream()
                .filter(one -> one.name().equals(name))
                .map(Parameters.Declared::description),
            schema.families().stream()
                .filter(one -> one.names().matcher(name).matches())
                .map(Parameters.Family::description))
        .findFirst()
        .map(text ->
            text.matches("(Has no|No) effect: .+") ? Support.NO_EFFECT : Support.IMPLEMENTED)
        .orElse(Support.UNKNOWN);
  }

  private record Sent(Verb verb, String path, Map<String, String> parameters) {}

  private record Outcome(int exitCode, String printed, List<Sent> sent) {}

  private Outcome run(Command command, List<Option> options) {
    return run(command, options, "");
  }

  /**
   * @param omitted is left out even if it is {@link #NEEDED}
   */
  private Outcome run(Command command, List<Option> options, String omitted) {
    List<String> words = new ArrayList<>(List.of(command.name().split(" ")));
    command
        .arguments()
        .forEach(one -> words.add(value(command, one.substring(1, one.length() - 1))));
    for (Option option : command.options()) {
      String name = option.name();
      if (options.contains(option)
          || (name.equals(NEEDED.get(command.name())) && !name.equals(omitted))) {
        words.add("--" + name);
        if (option.takesValue()) {
          words.add(value(command, name));
        } else if (ON_BY_DEFAULT.contains(name)) {
          words.add("0");
        }
      }
    }
    List<Sent> sent = new ArrayList<>();
    CapturedSession session = session(sent);
    int exitCode = new Programs().run(words, session);
    return new Outcome(exitCode, session.shown() + session.complained(), sent);
  }

  private static String value(Command command, String name) {
    return VALUES.getOrDefault(command.original() + " " + name, VALUES.getOrDefault(name, "-"));
  }

  private CapturedSession session(List<Sent> sent) {
    LocalCalls answers =
        (verb, path, parameters) -> {
          sent.add(new Sent(verb, path, new TreeMap<>(parameters)));
          return path.endsWith("/vzdump")
              ? UPID
              : path.matches(".*/(log|qemu|certificate|plugins)") ? List.of(ROW) : ROW;
        };
    return new CapturedSession(new NodeName("node1"), methods, answers) {
      @Override
      public InputStream in() {
        return new ByteArrayInputStream("some input".getBytes(StandardCharsets.UTF_8));
      }
    };
  }
}
