package org.quorate.lab.nemesis.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.quorate.lab.cluster.NodeLogs;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.Removal;

/** Runs the rounds of a schedule in a lab of its own, and continues after a violation. */
public final class ClusterNemesis {
  /** The timeline's zero, to compare it with the logs. */
  private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss.S ");

  private static final DateTimeFormatter DIRECTORY = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

  private static final Duration REMOVAL_LIMIT = Duration.ofMinutes(1);

  private final LabPaths paths;
  private final Setup setup;
  private final Schedule schedule;
  private final Progress progress;
  private final Report report = new Report();

  /** A nemesis that replaces the lab under {@code paths}, and removes it at its end. */
  public ClusterNemesis(LabPaths paths, Setup setup, Schedule schedule, Progress progress) {
    this.paths = paths;
    this.setup = setup;
    this.schedule = schedule;
    this.progress = progress;
  }

  /**
   * Begins rounds until either limit is reached.
   *
   * @return whether every fault took effect, and none broke a promise
   */
  public boolean run(Duration duration, int roundsMax) throws IOException {
    progress.say("seed " + schedule.seed());
    Thread main = Thread.currentThread();
    CountDownLatch removed = new CountDownLatch(1);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(main, removed)));
    try {
      runRounds(duration, roundsMax);
    } finally {
      report.summary().forEach(progress::say);
      var unusedFlag = Thread.interrupted(); // the removal must be able to wait
      try {
        var unused = new Removal(paths).down();
      } finally {
        removed.countDown();
      }
    }
    return report.passed();
  }

  private void runRounds(Duration duration, int roundsMax) throws IOException {
    GuestCluster cluster = GuestCluster.create(paths, setup, progress);
    long endNs = System.nanoTime() + duration.toNanos();
    Optional<LabNode> lastFaulty = Optional.empty();
    boolean usable = true;
    for (int round = 1; round <= roundsMax && endNs - System.nanoTime() > 0; round++) {
      if (!usable) {
        cluster = GuestCluster.create(paths, setup, progress);
        lastFaulty = Optional.empty();
      }
      Schedule.Step step = schedule.step(round);
      Roles roles = cluster.roles(lastFaulty);
      LabNode node = roles.select(step.target(), step.choice());
      LocalDateTime began = LocalDateTime.now(ZoneId.systemDefault());
      Round.Result result = new Round(paths, cluster, step, node).run();
      List<String> lines = new ArrayList<>(report.add(step.fault(), roles.describe(node), result));
      lines.set(0, CLOCK.format(began) + lines.getFirst());
      if (!result.violations().isEmpty() || !result.hit()) {
        Path logs = paths.state().resolve("reports").resolve(DIRECTORY.format(began));
        lines.add("  logs: " + logs);
        lines.add("  replay: " + setup.command() + " " + schedule.options(round));
        lines.add(
            "  this fault alone: "
                + setup.command()
                + " "
                + alone(step, roles.of(node)).options(1));
        new NodeLogs(paths).copyTo(logs, setup.machines().nodes());
        Files.write(logs.resolve("round.txt"), lines);
        Files.write(logs.resolve("timeline.txt"), result.timeline().changes());
      }
      lines.forEach(progress::say);
      lastFaulty = Optional.of(node);
      usable = result.usable();
    }
  }

  private Schedule alone(Schedule.Step step, Target target) {
    Optional<Integer> seconds = Optional.of(step.seconds()).filter(any -> step.fault().lasts());
    return new Schedule(schedule.seed(), List.of(step.fault()), seconds, Optional.of(target));
  }

  /** After SIGINT or SIGTERM, lets the run print its summary and remove its lab. */
  private static void interrupt(Thread main, CountDownLatch removed) {
    try {
      main.interrupt();
      var unused = removed.await(REMOVAL_LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException again) {
      Thread.currentThread().interrupt();
    }
  }
}
