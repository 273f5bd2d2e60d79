package org.quorate.cli.quorate.recovery;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Table;
import org.quorate.cli.output.TextStyle;
import org.quorate.cli.output.UnitFormat;
import org.quorate.health.Words;
import org.quorate.model.json.JsonData;
import org.quorate.remote.plan.GuestResult;
import org.quorate.remote.plan.PlanStatus;
import org.quorate.remote.plan.RunKind;
import org.quorate.remote.plan.RunResult;
import org.quorate.remote.plan.run.RecoveryPoints;
import picocli.CommandLine.ParseResult;

/** Recovery plans, their results and their recovery points as text. */
final class RecoveryText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);
  private static final String NONE = "-";

  private RecoveryText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<PlanStatus> plans = JsonData.readList(answer, PlanStatus.class);
    List<List<Object>> rows =
        plans.stream()
            .map(plan ->
                List.<Object>of(
                    plan.plan(),
                    plan.remote(),
                    plan.guests().size(),
                    name(plan.location()),
                    plan.last(RunKind.TEST)
                        .map(test -> name(test.outcome()) + ", " + time(test.started()))
                        .orElse("never"),
                    state(plan)))
            .toList();
    session
        .out()
        .println(
            plans.isEmpty()
                ? "No recovery plans."
                : table(
                    List.of("PLAN", "REMOTE", "GUESTS", "LOCATION", "LAST TEST", "STATE"),
                    rows,
                    session.columns()));
    return 0;
  }

  private static String state(PlanStatus plan) {
    if (plan.error().isPresent()) {
      return "invalid";
    } else if (plan.running().isPresent()) {
      return plan.running().get() + " running";
    } else if (plan.interrupted().isPresent()) {
      return plan.interrupted().get().kind() + " interrupted";
    } else if (!plan.unprotected().isEmpty() || !plan.missing().isEmpty()) {
      return "replicas missing";
    } else if (!plan.withdrawn().isEmpty()) {
      return "guests withdrawn";
    } else if (!plan.delivered()) {
      return "not delivered";
    } else if (!plan.paused().isEmpty()) {
      return "replication disabled";
    } else if (!plan.warnings().isEmpty()) {
      return "warnings";
    }
    return plan.last(RunKind.TEST).filter(test -> !test.passed()).isPresent()
        ? "test failed"
        : "ok";
  }

  static int show(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    PlanStatus plan = JsonData.read(answer, PlanStatus.class);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Plan:           " + plan.plan() + (plan.definedHere() ? "" : " (defined by the remote)"));
    lines.add("Remote:         " + plan.remote());
    lines.add("State:          " + state(plan) + plan.error().map(why -> ": " + why).orElse(""));
    plan.warnings().forEach(warning -> lines.add("Warning:        " + warning));
    plan.paused()
        .forEach(guest ->
            lines.add("Warning:        the job that replicates guest " + guest + " is disabled"));
    plan.interrupted()
        .ifPresent(run ->
            lines.add(
                "Interrupted:    node '%s' has failed; complete the run with 'quorate recovery %s %s'"
                    .formatted(run.node(), run.completedBy(), plan.plan())));
    plan.deliveryError().ifPresent(why -> lines.add("Last delivery:  " + why));
    Optional.ofNullable(plan.options().get("pool"))
        .ifPresent(pool -> lines.add("Pool:           " + pool));
    if (!plan.bridgeMap().matches("1?")) {
      lines.add("Bridge map:     " + plan.bridgeMap());
    }
    lines.add(
        "Test schedule:  "
            + plan.testSchedule().orElse("none")
            + plan.testOverdue().map(due -> " (overdue since " + time(due) + ")").orElse(""));
    if (!plan.unprotected().isEmpty() || !plan.missing().isEmpty()) {
      lines.add(
          "No replica:     "
              + joined(
                  Stream.concat(plan.unprotected().stream(), plan.missing().stream()).toList()));
    }
    if (!plan.withdrawn().isEmpty()) {
      lines.add("Withdrawn:      " + joined(plan.withdrawn()));
    }
    plan.keptUntil()
        .ifPresent(until ->
            lines.add("Test copies:    " + joined(plan.copies()) + ", until " + time(until)));
    if (!plan.networkChecks()) {
      lines.add(
          "TCP and HTTP checks run only in tests, until the recovering cluster sets 'quorate remote set NAME --network-checks 1'.");
    }
    if (!plan.guests().isEmpty()) {
      lines.add("");
      lines.add(
          table(
              List.of("VMID", "NAME", "LOCATION", "AFTER", "READY"),
              plan.guests().stream()
                  .map(guest ->
                      List.<Object>of(
                          guest.vmid(),
                          guest.name(),
                          guest.here() ? "here" : "remote",
                          joined(guest.after()),
                          joined(guest.ready())))
                  .toList(),
              session.columns()));
    }
    for (RunResult result : plan.results()) {
      lines.add("");
      lines.add(
          "%s at %s: %s in %s%s%s"
              .formatted(
                  result.kind(),
                  time(result.started()),
                  name(result.outcome()),
                  Words.duration(Duration.ofMillis(result.durationMs())),
                  result
                      .bytes()
                      .map(bytes -> ", sent " + UnitFormat.bytes((double) bytes))
                      .orElse(""),
                  result.error().map(why -> ": " + why).orElse("")));
      lines.add(
          table(
              List.of("VMID", "NAME", "POINT AGE", "RESULT"),
              result.guests().stream()
                  .map(guest ->
                      List.<Object>of(
                          guest.vmid(), guest.name(), age(guest.pointAge()), guest.summary()))
                  .toList(),
              session.columns()));
      // The table cuts long reasons off.
      for (GuestResult guest : result.guests()) {
        guest.error().ifPresent(why -> lines.add("Guest " + guest.vmid() + ": " + why));
      }
    }
    lines.forEach(session.out()::println);
    return 0;
  }

  static String points(RecoveryPoints points, int columns) {
    List<List<Object>> rows =
        points.guests().stream()
            .map(guest ->
                List.<Object>of(
                    guest.vmid(),
                    guest.name(),
                    guest.taken().map(RecoveryText::time).orElse(NONE),
                    age(guest.age()),
                    guest.point().orElse(guest.here() ? "already here" : "none")))
            .toList();
    String source =
        points
            .sourceAnswers()
            .map(answers ->
                answers
                    ? "WARNING: remote '%s' answers, and may still run these guests. 'quorate recovery switchover' there loses nothing."
                    : "Remote '%s' does not answer. If only the link is down, it still runs these guests.")
            .orElse(
                "This cluster cannot ask remote '%s' whether it is up. Make sure that it does not run these guests.");
    return table(List.of("VMID", "NAME", "TAKEN", "AGE", "RECOVERY POINT"), rows, columns)
        + "\n"
        + points.warnings().stream()
            .map(warning -> "WARNING: " + warning + "\n")
            .collect(Collectors.joining())
        + source.formatted(points.remote());
  }

  private static String table(List<String> header, List<List<Object>> rows, int columns) {
    return new Table(
            header, rows.stream().map(row -> row.stream().map(String::valueOf).toList()).toList())
        .text(columns, new TextStyle(true, false, true, List.of()));
  }

  private static String age(Optional<Long> seconds) {
    return seconds.map(Duration::ofSeconds).map(Words::duration).orElse(NONE);
  }

  private static String time(long epochSeconds) {
    return TIME.format(Instant.ofEpochSecond(epochSeconds).atZone(ZoneId.systemDefault()));
  }

  private static String joined(List<?> items) {
    return items.isEmpty()
        ? NONE
        : items.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
