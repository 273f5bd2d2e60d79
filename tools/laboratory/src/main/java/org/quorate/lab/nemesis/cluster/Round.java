package org.quorate.lab.nemesis.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.nemesis.timeline.Promise;
import org.quorate.lab.nemesis.timeline.Timeline;
import org.quorate.lab.nemesis.timeline.TimelineChecker;
import org.quorate.lab.nemesis.timeline.Tolerance;
import org.quorate.lab.nemesis.timeline.Violation;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/** One fault, from its injection until every node has its guest again. */
final class Round {
  /** By then, a lease that ended with the fault has had its watchdog reset the host. */
  private static final Duration OBSERVATION_MIN = Duration.ofSeconds(32);

  /** The same for a watchdog that was last fed at the end of the fault. */
  private static final Duration AFTERMATH_MIN = Duration.ofSeconds(12);

  /** An outage of this length ends every lease, also with a QDevice. */
  private static final Duration HOLD_AFTER = Duration.ofSeconds(20);

  private static final Duration WRITE_PAUSE = Duration.ofSeconds(1);

  /**
   * What a round found.
   *
   * @param details of the fault
   * @param lastedMs how long the fault was kept up
   * @param usable whether the cluster is fit for another round
   * @param delayMs the machine's longest scheduling delay
   */
  record Result(
      String details,
      long lastedMs,
      boolean hit,
      Timeline timeline,
      List<Violation> violations,
      boolean usable,
      long delayMs) {}

  private final LabPaths paths;
  private final GuestCluster cluster;
  private final Schedule.Step step;
  private final LabNode node;

  Round(LabPaths paths, GuestCluster cluster, Schedule.Step step, LabNode node) {
    this.paths = paths;
    this.cluster = cluster;
    this.step = step;
    this.node = node;
  }

  Result run() {
    try (SchedulingDelay delay = new SchedulingDelay();
        Observer observer = new Observer(paths, cluster.nodes(), cluster.guests())) {
      LabNode peer = cluster.peerOf(node);
      long startNs = System.nanoTime();
      Injector.Injected fault =
          new Injector(paths, cluster.nodes(), node, peer).inject(step.fault(), step.choice());
      long lasted;
      try (var unused = new Repeated(WRITE_PAUSE, () -> cluster.write(peer))) {
        keepUp(observer, startNs);
        fault.end().run();
        lasted = System.nanoTime() - startNs;
      }
      long quietNs =
          startNs + Math.max(OBSERVATION_MIN.toNanos(), lasted + AFTERMATH_MIN.toNanos());
      Tolerance tolerance = tolerance(Duration.ofNanos(lasted));
      List<Violation> violations = new ArrayList<>(recover(observer, quietNs, tolerance));
      boolean recovered = violations.isEmpty();
      Timeline timeline = observer.timeline();
      violations.addAll(0, TimelineChecker.check(timeline, tolerance));
      return new Result(
          fault.details(),
          Duration.ofNanos(lasted).toMillis(),
          fault.hit().getAsBoolean()
              && (tolerance.outageMs() < HOLD_AFTER.toMillis() || anyWasHeld(timeline)),
          timeline,
          violations,
          recovered
              && violations.stream().noneMatch(found -> found.promise() == Promise.ONE_WRITER),
          delay.longestMs());
    }
  }

  private static boolean anyWasHeld(Timeline timeline) {
    return timeline.samples().stream()
        .flatMap(sample -> sample.guests().values().stream())
        .anyMatch(guest -> !guest.held().isEmpty());
  }

  private Tolerance tolerance(Duration lasted) {
    Fault fault = step.fault();
    if (fault.isOutage()) {
      Set<String> all = cluster.nodes().stream().map(LabNode::name).collect(Collectors.toSet());
      return new Tolerance(all, false, lasted.toMillis());
    }
    return new Tolerance(
        fault.isHarmless(lasted) ? Set.of() : Set.of(node.name()), fault.silencesNode(), 0);
  }

  /** A fault ends early if its node is off and the failover is complete. */
  private void keepUp(Observer observer, long startNs) {
    long endNs = startNs + Duration.ofSeconds(step.seconds()).toNanos();
    NodeShell shell = new NodeShell(paths);
    await(() -> System.nanoTime() >= endNs || (!shell.on(node) && hasFailedOver(observer)));
    if (step.isLong()) {
      awaitGuests(observer, TimelineChecker.DOWNTIME_MAX_MS);
    }
  }

  private boolean hasFailedOver(Observer observer) {
    Timeline timeline = observer.timeline();
    return timeline.allGuestsRun()
        && !timeline.samples().getLast().hosts().containsKey(node.name());
  }

  /** A fenced node is powered on only when the guests run, since that is an operator's action. */
  private List<Violation> recover(Observer observer, long quietNs, Tolerance tolerance) {
    try {
      do {
        awaitGuests(observer, tolerance.downtimeMaxMs());
        cluster.rejoin();
      } while (waitedUntil(quietNs));
      observer.expectMigrations();
      cluster.spreadGuests();
      new Waiting(
              "all guests to write",
              "the timeline",
              Duration.ofMillis(TimelineChecker.DOWNTIME_MAX_MS))
          .until(() -> observer.timeline().allGuestsRun());
      return List.of();
    } catch (LabFailure stuck) {
      if (Thread.currentThread().isInterrupted()) {
        throw stuck;
      }
      return List.of(
          Promise.RECOVERY.violated("the cluster did not recover. " + stuck.getMessage()));
    }
  }

  /** Returns false if that time had already passed. */
  private static boolean waitedUntil(long timeNs) {
    long leftNs = timeNs - System.nanoTime();
    if (leftNs > 0) {
      Waiting.pause(Duration.ofNanos(leftNs));
    }
    return leftNs > 0;
  }

  /** Waits until all guests run, or one has been down for too long. */
  private static void awaitGuests(Observer observer, long downtimeMaxMs) {
    await(() -> {
      Timeline timeline = observer.timeline();
      return timeline.allGuestsRun() || timeline.downtimeMs() > downtimeMaxMs;
    });
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      Waiting.pause(Observer.PERIOD);
    }
  }
}
