package org.quorate.cluster.clock;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.quorate.cluster.remote.NodeQuery;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Job;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the offsets of the other nodes' clocks. Logs, tickets and certificates need synchronized
 * clocks; the safety of guests does not.
 */
public final class ClockMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ClockMonitor.class);

  /** Clocks drift slowly, and a step is no emergency. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  private static final Duration FIRST_DELAY = Duration.ofSeconds(5);

  /** Repeated queries reuse the connection of the first. */
  private static final int QUESTIONS = 2;

  private static final String TIME = "time-ms";

  /** An offset within this is far from a warning. */
  private static final long CLOSE_MS = ClockOffset.WARNING.toMillis() / 2;

  /** Leaves a command time to answer within a second. */
  private static final Duration WAIT = Duration.ofMillis(500);

  private final NodeName self;
  private final Supplier<List<NodeName>> members;
  private final NodeQuery others;
  private final InstantSource clock;
  private final BiConsumer<ClockOffset.Level, String> log;

  /** The last measurements; replaced as a whole by each check. */
  private volatile SortedMap<NodeName, ClockOffset> offsets = new TreeMap<>();

  /** The level last logged for each node; only changes are logged. */
  private Map<NodeName, ClockOffset.Level> said = Map.of();

  /** Closed from a skipped round until the next measurement ends. */
  private volatile CountDownLatch upToDate = new CountDownLatch(0);

  /** Set by {@link #refresh}, and reset by the next round. */
  private final AtomicBoolean requested = new AtomicBoolean();

  /** Set once by {@link #schedule}. */
  private volatile Runnable wake = () -> {};

  /**
   * @param members the other online nodes
   * @param log receives a message when a clock goes out of sync or recovers
   */
  public ClockMonitor(
      NodeName self,
      Supplier<List<NodeName>> members,
      NodeQuery others,
      InstantSource clock,
      BiConsumer<ClockOffset.Level, String> log) {
    this.self = self;
    this.members = members;
    this.others = others;
    this.clock = clock;
    this.log = log;
  }

  /** Measures unless all clocks were close and nothing suggests a change. */
  void checkIfChanged(ClockHints hints, UnchangedInputs unchanged)
      throws IOException, InterruptedException {
    List<NodeName> present = members.get();
    Optional<?> inputs = hints.read(present);
    AtomicBoolean skipped = new AtomicBoolean(true);
    unchanged.run(
        requested.getAndSet(false) ? Optional.empty() : inputs,
        () -> {
          skipped.set(false);
          check();
          upToDate.countDown();
          return offsets.keySet().containsAll(present)
              && offsets.values().stream()
                  .allMatch(offset -> Math.abs(offset.aheadMs()) + offset.errorMs() < CLOSE_MS);
        });
    if (skipped.get() && upToDate.getCount() == 0) {
      upToDate = new CountDownLatch(1);
    }
  }

  /**
   * For commands: makes up for skipped rounds, and waits briefly for the measurement.
   *
   * @return whether a round had been skipped
   */
  public boolean refresh() throws InterruptedException {
    CountDownLatch measured = upToDate;
    if (measured.getCount() == 0) {
      return false;
    }
    requested.set(true);
    wake.run();
    var unused = measured.await(WAIT.toNanos(), TimeUnit.NANOSECONDS);
    return true;
  }

  /** Measures once and logs the changes. */
  void check() throws InterruptedException {
    List<NodeName> present = members.get();
    SortedMap<NodeName, ClockOffset> measured = new TreeMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Optional<ClockOffset>>> answers =
          threads.invokeAll(
              present.stream()
                  .map(node -> (Callable<Optional<ClockOffset>>) () -> measure(node))
                  .toList());
      for (int i = 0; i < present.size(); i++) {
        NodeName node = present.get(i);
        answers.get(i).resultNow().ifPresent(offset -> measured.put(node, offset));
      }
    }
    offsets = Collections.unmodifiableSortedMap(measured);
    tell();
  }

  private Optional<ClockOffset> measure(NodeName node) {
    Optional<ClockOffset> best = Optional.empty();
    for (int question = 0; question < QUESTIONS; question++) {
      long asked = clock.millis();
      long began = System.nanoTime();
      try {
        Object answer = others.ask(node);
        long took = (System.nanoTime() - began) / 1_000_000;
        if (answer instanceof Map<?, ?> told && told.get(TIME) instanceof Number theirs) {
          ClockOffset offset = ClockOffset.measured(asked, took, theirs.longValue(), 1);
          best = Optional.of(best.map(offset::orBetter).orElse(offset));
        }
      } catch (IOException away) {
        LOG.debug(
            "cannot read the clock of {}: {}",
            node,
            ErrorText.describe(away)); // an older or a foreign node
        return best;
      }
    }
    return best;
  }

  private void tell() {
    Map<NodeName, ClockOffset.Level> now = new TreeMap<>();
    for (ClockFinding finding : findings()) {
      now.put(finding.node(), finding.level());
      if (said.get(finding.node()) != finding.level()) {
        log.accept(finding.level(), finding.sentence());
      }
    }
    said.keySet().stream()
        .filter(node -> !now.containsKey(node))
        .forEach(node -> log.accept(ClockOffset.Level.OK, "the clock of " + node + " is in sync"));
    said = now;
  }

  /** The last measurement of each other node that answered. */
  public SortedMap<NodeName, ClockOffset> offsets() {
    return offsets;
  }

  private List<ClockFinding> findings() {
    return ClockFinding.of(self, offsets);
  }

  /** This node's time and the last measurements, as the API and other nodes read them. */
  public ClockReport report() {
    return new ClockReport(
        clock.millis(),
        offsets.entrySet().stream()
            .map(other ->
                new ClockReport.PeerClock(
                    other.getKey(), other.getValue().aheadMs(), other.getValue().errorMs()))
            .toList(),
        findings().stream()
            .map(finding ->
                new ClockReport.ClockProblem(
                    finding.node(), finding.level().label(), finding.sentence()))
            .toList());
  }

  public void schedule(Scheduler scheduler, ClockHints hints) {
    UnchangedInputs unchanged =
        new UnchangedInputs(System::nanoTime, UnchangedInputs.LONG_LIFETIME);
    Job job =
        scheduler.after(
            "clock-monitor",
            FIRST_DELAY,
            CHECK_INTERVAL,
            () -> {
              try {
                checkIfChanged(hints, unchanged);
              } catch (Refused away) {
                LOG.debug("cannot compare the nodes' clocks: {}", ErrorText.describe(away));
              }
            });
    wake = job::wake;
  }
}
