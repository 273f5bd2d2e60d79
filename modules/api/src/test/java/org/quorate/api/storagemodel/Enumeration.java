package org.quorate.api.storagemodel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Kills a daemon at each kill point of each {@link Scenario}. A run without a fault lists the
 * points. A trial starts a cluster, tries points for as long as the recovery rolls the operation
 * back, and ends with the follow-up commands.
 */
final class Enumeration {
  private final Settings settings;
  private final String operations = System.getProperty(Settings.PREFIX + "operations", ".*");
  private final String points = System.getProperty(Settings.PREFIX + "points", ".*");
  private final int stride;

  /** The most points that share a trial. */
  private final int batch = Integer.getInteger(Settings.PREFIX + "batch", 8);

  private final int followUp = Integer.getInteger(Settings.PREFIX + "followup", Integer.MAX_VALUE);
  private final Statistics statistics = new Statistics();
  private final List<String> failures = Collections.synchronizedList(new ArrayList<>());

  /**
   * @param stride one of that many points is tried; as many consecutive seeds try them all
   */
  Enumeration(Settings settings, int stride) {
    this.settings = settings;
    this.stride = Integer.getInteger(Settings.PREFIX + "stride", stride);
  }

  /** Returns a report for each trial that failed. */
  List<String> failures() throws InterruptedException, ExecutionException {
    List<Future<List<Future<?>>>> scenarios = new ArrayList<>();
    try (ExecutorService workers = Executors.newFixedThreadPool(settings.parallel())) {
      for (Scenario scenario : Scenario.all(settings)) {
        if (scenario.name().matches(operations)) {
          scenarios.add(
              workers.submit(() ->
                  select(scenario, list(scenario)).stream()
                      .gather(Gatherers.windowFixed(batch))
                      .<Future<?>>map(some -> workers.submit(() -> tryAll(scenario, some)))
                      .toList()));
        }
      }
      for (Future<List<Future<?>>> trials : scenarios) {
        for (Future<?> trial : trials.get()) {
          trial.get();
        }
      }
    }
    System.out.println(statistics);
    // Timing decides whether some points occur, but most must.
    if (statistics.of("points", "tried") <= 3 * statistics.of("points", "missed")) {
      failures.add("too few kill points were selected and reached");
    }
    if (operations.equals(".*")) {
      Stream.of("write", "remove", "start", "run", "call", settings.containers() ? "create" : "qmp")
          .filter(kind -> statistics.of("hooks", kind) == 0)
          .forEach(kind -> failures.add("no hook reported a point of the kind '" + kind + "'"));
    }
    return failures;
  }

  private List<String> list(Scenario scenario) throws Exception {
    try (TestCluster cluster = TestCluster.started(scenario.adapt(settings))) {
      Statistics outcomes = new Statistics();
      Sequence sequence = new Sequence(cluster, outcomes);
      List<Command> commands = new ArrayList<>(scenario.setup());
      commands.add(scenario.subject().killedAt("none"));
      Sequence.Result result = sequence.result(commands);
      int done = Stream.of(Operation.values()).mapToInt(one -> outcomes.of(one, "done")).sum();
      List<String> all = cluster.faults().points();
      if (result.violation().isPresent() || done < commands.size() || all.isEmpty()) {
        report(scenario, "none", result);
        return List.of();
      }
      all.forEach(point -> statistics.count("hooks", point.split("[/:@]", -1)[1]));
      System.out.println(
          scenario.name() + " has " + all.size() + " points: " + String.join(" ", all));
      return all;
    }
  }

  private List<String> select(Scenario scenario, List<String> all) {
    long offset = settings.seeds().getFirst() + scenario.name().hashCode();
    return all.stream()
        .filter(point -> point.matches(points) && (all.indexOf(point) + offset) % stride == 0)
        .toList();
  }

  private Void tryAll(Scenario scenario, List<String> some) throws Exception {
    List<String> left = new ArrayList<>(some);
    while (!left.isEmpty()) {
      try (TestCluster cluster = TestCluster.started(scenario.adapt(settings))) {
        trial(cluster, scenario, left);
      } catch (IOException failed) {
        throw new IOException(scenario.name() + " at one of " + some, failed);
      }
    }
    return null;
  }

  /** Tries at least the first of the points, and removes those that it has tried. */
  private void trial(TestCluster cluster, Scenario scenario, List<String> left)
      throws InterruptedException {
    Statistics outcomes = new Statistics();
    Sequence sequence = new Sequence(cluster, outcomes);
    Sequence.Result result = sequence.result(scenario.setup());
    if (scenario.subject().asks(MovedByHand.CHOICE) && result.violation().isEmpty()) {
      String point = left.removeFirst();
      MovedByHand moved = new MovedByHand(cluster, sequence.model(), scenario.subject(), outcomes);
      result = moved.run(point, result.transcript());
      boolean reached = outcomes.of(Fault.KILLED_DAEMON, "struck") > 0;
      conclude(scenario, List.of(point), List.of(point), reached, result);
      return;
    }
    List<Object> prepared = sequence.situation();
    List<String> tried = new ArrayList<>();
    int struck = 0;
    while (result.violation().isEmpty()
        && struck == tried.size()
        && struck < left.size()
        && sequence.situation().equals(prepared)) {
      tried.add(left.get(struck));
      result =
          sequence.result(
              List.of(scenario.subject().killedAt(tried.getLast()), Command.step(Operation.WRITE)));
      struck = outcomes.of(Fault.KILLED_DAEMON, "struck");
    }
    if (result.violation().isEmpty() && struck > 0) {
      result = sequence.result(scenario.followUp().stream().limit(followUp).toList());
    }
    // A point that did not occur after other kills gets a trial of its own.
    List<String> finished = left.subList(0, Math.max(1, struck));
    conclude(scenario, tried, finished, struck > 0, result);
    finished.clear();
  }

  private void conclude(
      Scenario scenario,
      List<String> tried,
      List<String> finished,
      boolean struck,
      Sequence.Result result) {
    String outcome = result.violation().isPresent() ? "failed" : struck ? "passed" : "missed";
    for (String point : finished) {
      statistics.count("points", struck ? "tried" : "missed");
      statistics.count(scenario.name(), outcome);
      System.out.println(scenario.name() + " at " + point + ": " + outcome);
    }
    if (result.violation().isPresent()) {
      report(scenario, String.join("|", tried), result);
    } else if (Boolean.getBoolean(Settings.PREFIX + "trace")) {
      System.out.println(String.join("\n", result.transcript()));
    }
  }

  private void report(Scenario scenario, String point, Sequence.Result result) {
    String type =
        settings.containers() ? "containers" : settings.kind().name().toLowerCase(Locale.ROOT);
    String report =
        result.report(
            scenario.name() + " at " + point,
            "bin/test-storage-model --kill-points %s 1 1 -D%soperations=%s -D%spoints='%s'"
                .formatted(type, Settings.PREFIX, scenario.name(), Settings.PREFIX, point));
    System.out.println(report);
    failures.add(report);
  }
}
