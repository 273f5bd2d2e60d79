package org.quorate.cli.quorate.recovery;

import java.io.IOException;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.remote.plans.PlanMethods;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.InputLine;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.model.Message;
import org.quorate.model.Upid;
import org.quorate.model.config.Flag;
import org.quorate.model.json.JsonData;
import org.quorate.remote.plan.PlanStatus;
import org.quorate.remote.plan.RunKind;
import org.quorate.remote.plan.run.RecoveryPoints;
import picocli.CommandLine.Model.CommandSpec;

/** {@code quorate recovery}. */
public final class RecoveryCommands {
  private static final String PLAN = "plan";

  private final CommandSession session;

  /** Where a run's log goes: the standard output is for its result if a format is chosen. */
  private final PrintStream log;

  private RecoveryCommands(CommandSession session, List<String> arguments) {
    this.session = session;
    this.log =
        arguments.stream().anyMatch(word -> word.matches("--?output[-_]format(=.*)?"))
            ? session.err()
            : session.out();
  }

  public static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec group =
        Commands.group(
            "recovery",
            "Define, test and run plans that move guests to another cluster.",
            "quorate recovery list",
            "quorate recovery test shop");
    RecoveryCommands commands = new RecoveryCommands(session, arguments);
    Commands.add(
        group,
        session,
        arguments,
        ApiCommand.of("create", Verb.POST, PlanMethods.PLANS)
            .arguments(PLAN)
            .example(
                "quorate recovery create shop --remote berlin --pool shop --test-schedule 'sat 03:00'")
            .example(
                "quorate recovery create shop --remote berlin --guests 100,101 --order '101 after 100' --ready 100=agent"),
        ApiCommand.of("set", Verb.PUT, PlanMethods.PLAN)
            .arguments(PLAN)
            .example("quorate recovery set shop --timeout 600 --delete test-schedule"),
        ApiCommand.of("remove", Verb.DELETE, PlanMethods.PLAN)
            .arguments(PLAN)
            .example("quorate recovery remove shop"),
        ApiCommand.of("list", Verb.GET, PlanMethods.PLANS)
            .show(RecoveryText::list)
            .example("quorate recovery list"),
        ApiCommand.of("show", Verb.GET, PlanMethods.PLAN)
            .arguments(PLAN)
            .show(RecoveryText::show)
            .example("quorate recovery show shop --output-format json"),
        command(RunKind.TEST, commands::test)
            .with(Options.option("cleanup", Type.BOOLEAN, "Only remove the copies of a kept test"))
            .example("quorate recovery test shop --before '2027-01-03 14:00' --keep 60")
            .example("quorate recovery test shop --cleanup"),
        command(
            RunKind.SWITCHOVER,
            (parameters, path) -> commands.run(RunKind.SWITCHOVER, path, parameters)),
        command(RunKind.FAILOVER, commands::failover)
            .only()
            .with(
                Options.option(
                    "point",
                    Type.repeatableText(1000),
                    "A guest's recovery point as VMID=POINT; repeat it for each guest. Default: the newest"))
            .with(
                Options.option(
                    "before",
                    Type.STRING,
                    "Use the newest points at this time: epoch seconds, or '2027-01-03 14:00'"))
            .with(Options.option("yes", Type.BOOLEAN, "Do not ask for confirmation"))
            .example("quorate recovery failover shop --before '2027-01-03 14:00' --yes"),
        command(
            RunKind.FAILBACK,
            (parameters, path) -> commands.run(RunKind.FAILBACK, path, parameters)));
    return group;
  }

  /** Its log has the result. */
  private static ApiCommand command(RunKind kind, ApiCommand.Query run) {
    return ApiCommand.of(kind.toString(), Verb.POST, PlanMethods.PLAN + "/" + kind)
        .arguments(PLAN)
        .querying(run)
        .show((_, _, _) -> 0)
        .example("quorate recovery " + kind + " shop");
  }

  private @Nullable Object test(Map<String, String> given, String path)
      throws InterruptedException {
    Map<String, String> parameters = new HashMap<>(given);
    if (!take(parameters, "cleanup")) {
      return run(RunKind.TEST, path, parameters);
    }
    var unused = follow(session.calls().call(Verb.DELETE, path, parameters));
    return null;
  }

  private @Nullable Object failover(Map<String, String> given, String path)
      throws IOException, InterruptedException {
    Map<String, String> parameters = new HashMap<>(given);
    boolean confirmed = take(parameters, "yes");
    RecoveryPoints points =
        JsonData.read(
            session.calls().call(Verb.GET, plan(path) + "/points", parameters),
            RecoveryPoints.class);
    log.println(RecoveryText.points(points, session.columns()));
    log.flush();
    if (!confirmed) {
      confirm(plan(path).substring(PlanMethods.PLANS.length() + 1));
    }
    return run(RunKind.FAILOVER, path, Map.of("points", points.points()));
  }

  private void confirm(String plan) throws IOException {
    if (session.tty()) {
      session
          .err()
          .print(
              "Writes after these recovery points are lost. Type the plan's name to fail over: ");
      session.err().flush();
      if (InputLine.read(session).equals(plan)) {
        return;
      }
    }
    throw ApiException.failed(
        Message.of(
            "recovery.not-confirmed",
            "nothing was failed over: confirm with the plan's name, or add --yes"));
  }

  /** Returns the run's result. */
  private @Nullable Object run(RunKind kind, String path, Map<String, String> parameters)
      throws InterruptedException {
    var unused = follow(session.calls().call(Verb.POST, path, parameters));
    PlanStatus status =
        JsonData.read(session.calls().call(Verb.GET, plan(path), Map.of()), PlanStatus.class);
    return JsonData.of(status.last(kind).orElse(null));
  }

  private int follow(@Nullable Object task) throws InterruptedException {
    return TaskFollower.verdict(TaskFollower.await(session, Upid.parse(String.valueOf(task)), log));
  }

  private static String plan(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }

  private static boolean take(Map<String, String> parameters, String flag) {
    return Optional.ofNullable(parameters.remove(flag)).filter(Flag::isOn).isPresent();
  }
}
