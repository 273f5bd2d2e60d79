package org.quorate.cli.quorate;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.host.ProductVersion;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.InputLine;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.ha.observed.ValidationReport;
import org.quorate.ha.observed.ValidationResult;
import org.quorate.ha.observed.ValidationResult.ValidationOutcome;
import org.quorate.health.Words;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.ByteSize;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.json.JsonData;
import org.quorate.validation.ValidationStatus;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate validate}. */
final class ValidateCommand {
  private static final String STATUS = "/cluster/validation";

  private ValidateCommand() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec spec =
        Commands.command(
            "validate",
            "Test on this hardware what a failover needs: the networks, the shared storages, and a test VM on each node. It is safe while guests run. Exit code 0: nothing failed; 1: a check failed.",
            parsed -> run(session, parsed),
            "quorate validate",
            "quorate validate --failover node3",
            "quorate validate status",
            "quorate validate declare vmbr1 routed");
    spec.addOption(
        OptionSpec.builder("--failover")
            .paramLabel("NODE")
            .type(String.class)
            .description(
                "Then power off or reset this node, which must run no guests, and measure the test VM's failover.")
            .build());
    spec.addOption(OptionSpec.builder("--yes").description("Do not ask for confirmation.").build());
    spec.addOption(Options.outputFormat());
    Commands.add(
        spec,
        session,
        arguments,
        ApiCommand.of("status", Verb.GET, STATUS)
            .only()
            .show((_, answer, _) -> show(session, answer))
            .example("quorate validate status"),
        ApiCommand.of("report", Verb.GET, STATUS)
            .only()
            .fixed("anonymous", "1")
            .described(
                "Print the last results with the models of the hardware, and without addresses, for a bug report.")
            .show((_, answer, _) -> report(session, answer))
            .example("quorate validate report"),
        ApiCommand.of("declare", Verb.PUT, STATUS + "/bridges/{bridge}")
            .arguments("bridge", "kind")
            .example("quorate validate declare vmbr1 routed")
            .example("quorate validate declare vmbr1 switched"));
    return spec;
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    Optional<OutputFormat> format = Options.format(parsed);
    Optional<String> victim = Optional.ofNullable(parsed.matchedOptionValue("--failover", null));
    if (victim.isPresent() && !parsed.hasMatchedOption("--yes")) {
      confirm(session, victim.get());
    }
    String path = "/nodes/" + session.node() + "/quorate/validate";
    Object task =
        victim.isPresent()
            ? session.calls().call(Verb.POST, path + "/failover", Map.of("target", victim.get()))
            : session.calls().call(Verb.POST, path, Map.of());
    String end = follow(session, Upid.parse(String.valueOf(task)));
    if (!end.equals("OK") && !end.startsWith("WARNINGS:")) {
      return TaskFollower.verdict(end);
    }
    Object answer = session.calls().call(Verb.GET, STATUS, Map.of());
    if (format.isPresent()) {
      var printed = format.get().renderer().show(session, answer, parsed);
    } else {
      session.out().println();
      var printed = show(session, answer);
    }
    return exitCode(JsonData.read(answer, ValidationStatus.class));
  }

  /** Stops the task if the caller goes away, so that no node is reset after Ctrl+C. */
  private static String follow(CommandSession session, Upid task)
      throws IOException, InterruptedException {
    try {
      return TaskFollower.await(session, task, session.err());
    } catch (InterruptedException | RuntimeException gone) {
      String path = "/nodes/" + task.node() + "/tasks/" + task.pathSegment();
      var stopped =
          Uninterruptible.get(
              () -> Optional.ofNullable(session.calls().call(Verb.DELETE, path, Map.of())));
      throw gone;
    }
  }

  private static void confirm(CommandSession session, String node) throws IOException {
    Refused unconfirmed =
        new Refused(
            Message.of(
                "validation.unconfirmed",
                "nothing was tested: confirm with the node's name, or add --yes"));
    if (!session.tty()) {
      throw unconfirmed;
    }
    session
        .err()
        .print(
            "After the other checks, "
                + node
                + " will be powered off or reset without a shutdown. Type its name to confirm: ");
    session.err().flush();
    if (!InputLine.read(session).strip().equals(node)) {
      throw unconfirmed;
    }
  }

  private static int exitCode(ValidationStatus status) {
    return status.results().stream().anyMatch(ValidationResult::hasFailed) ? 1 : 0;
  }

  private static int show(CommandSession session, @Nullable Object answer) {
    ValidationStatus status = JsonData.read(answer, ValidationStatus.class);
    PrintStream out = session.out();
    if (status.time() != null) {
      matrix(out, status);
      for (ValidationResult result : status.results()) {
        if (result.outcome() != ValidationOutcome.PASSED
            || result.check() == ValidationResult.ValidationCheck.FAILOVER) {
          out.printf(
              "%n%-11s %s [%s]%n",
              word(result.outcome()), result.line(), Words.list(result.nodes()));
        }
        if (!result.remedy().isEmpty()) {
          out.printf("%-11s %s%n", "", result.remedy());
        }
      }
      Map<ValidationOutcome, Long> counts =
          status.results().stream()
              .collect(Collectors.groupingBy(ValidationResult::outcome, Collectors.counting()));
      out.printf(
          "%n%d passed, %d failed, %d not tested; %s, in %s.%n",
          counts.getOrDefault(ValidationOutcome.PASSED, 0L),
          counts.getOrDefault(ValidationOutcome.FAILED, 0L),
          counts.getOrDefault(ValidationOutcome.NOT_TESTED, 0L),
          Words.time(status.time() * 1000, ZoneId.systemDefault()),
          Words.duration(Duration.ofSeconds(status.seconds())));
    }
    if (status.note() != null) {
      out.println(Words.sentence(status.note().text()));
    }
    if (status.running() != null) {
      out.println("A validation is running on " + status.running() + ".");
    }
    status
        .leftovers()
        .forEach(vmid ->
            out.println(
                "What remains of test VM "
                    + vmid
                    + " will be removed when all nodes and storages are available."));
    return exitCode(status);
  }

  private static void matrix(PrintStream out, ValidationStatus status) {
    Map<String, Map<NodeName, ValidationOutcome>> rows = new LinkedHashMap<>();
    for (ValidationResult result : status.results()) {
      Map<NodeName, ValidationOutcome> row =
          rows.computeIfAbsent(
              "%-13s %s".formatted(result.check().word(), result.subject()), _ -> new HashMap<>());
      result
          .nodes()
          .forEach(node ->
              row.merge(
                  node,
                  result.outcome(),
                  (one, other) -> one == ValidationOutcome.FAILED ? one : other));
    }
    String label = "%-" + rows.keySet().stream().mapToInt(String::length).max().orElse(1) + "s";
    BiConsumer<String, Function<NodeName, String>> line =
        (name, cell) ->
            out.println(
                (label.formatted(name)
                        + status.nodes().stream()
                            .map(node ->
                                ("  %-" + Math.max(10, node.value().length()) + "s")
                                    .formatted(cell.apply(node)))
                            .collect(Collectors.joining()))
                    .stripTrailing());
    line.accept("CHECK", NodeName::value);
    rows.forEach((name, cells) ->
        line.accept(
            name,
            node -> Optional.ofNullable(cells.get(node)).map(ValidateCommand::word).orElse("-")));
  }

  private static String word(ValidationOutcome outcome) {
    return switch (outcome) {
      case PASSED -> "passed";
      case FAILED -> "FAILED";
      case NOT_TESTED -> "not tested";
    };
  }

  private static int report(CommandSession session, @Nullable Object answer) {
    ValidationStatus status = JsonData.read(answer, ValidationStatus.class);
    PrintStream out = session.out();
    if (status.time() == null) {
      throw new Refused(
          Message.of("validation.no-report", "there is no report yet: run 'quorate validate'"));
    }
    out.printf(
        "Validation of %s, by Quorate %s%n",
        Words.time(status.time() * 1000, ZoneId.systemDefault()), ProductVersion.QUORATE);
    for (ValidationReport.NodeHardware host : status.hardware()) {
      out.printf(
          "%n%s: %s%n  %s, %s, %s%n  Linux %s, QEMU %s%n  network adapters: %s%n",
          host.node(),
          host.model(),
          host.cpu(),
          ByteSize.message(host.memory()),
          host.kvm() ? "KVM" : "no KVM",
          host.kernel(),
          host.qemu(),
          host.adapters().isEmpty() ? "none" : String.join(", ", host.adapters()));
    }
    out.println();
    status
        .results()
        .forEach(result ->
            out.printf(
                "%-11s %s [%s]%n",
                word(result.outcome()), result.line(), Words.list(result.nodes())));
    return 0;
  }
}
