package org.quorate.health.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.operations.schedule.UnchangedInputs;

/** Runs the checks in parallel. One that hangs or fails is reported as unknown and delays none. */
public final class HealthMonitor {
  /** The only check that means something without quorum, when all other data may be outdated. */
  public static final String QUORUM = "quorum";

  public static final String CLOCKS = "clocks";

  /** A command gets results that are this recent, if their checks finish in time. */
  private static final Duration ON_DEMAND = Duration.ofSeconds(2);

  /** A command waits this long for a check without a result, as after a membership change. */
  private static final Duration FIRST_RESULT = Duration.ofSeconds(3);

  /** Keeps a command's response under one second if there are previous results. */
  private static final Duration WAIT = Duration.ofMillis(500);

  /** Enough for the checks that do not look at thousands of guests. */
  private static final Duration SCRAPE_WAIT = Duration.ofMillis(100);

  /** Prometheus regards a series as stale after this time. */
  private static final Duration SCRAPE_INTERVAL_MAX = Duration.ofMinutes(5);

  /** Nodes that do not report the findings keep a result ready for commands. */
  private static final Duration STANDBY = Duration.ofMinutes(1);

  /** After this, a check's previous result no longer stands in for the running one. */
  private static final Duration HUNG = Duration.ofSeconds(15);

  /** The daemon answers a query within milliseconds, also while the membership changes. */
  private static final Duration DAEMON_SILENT = Duration.ofSeconds(3);

  /** Enough to read a file of /etc/pve; a later report notices what takes longer. */
  private static final Duration FILE_READ = Duration.ofMillis(100);

  private record Monitored(
      NamedCheck check,
      Sample<CheckOutcome> sample,
      Optional<Sample<Optional<?>>> inputs,
      UnchangedInputs unchanged) {}

  /** A result from before a membership change describes another cluster. */
  private record Membership(boolean quorate, List<ClusterNode> nodes, boolean booting) {}

  /** The age at which a check's result is replaced. */
  private interface MaxAge {
    Duration of(Monitored one, Membership membership) throws InterruptedException;

    /** Adds the readings that {@link #of} will need. */
    default void prepare(SampleBatch batch, Membership membership) {}

    /** How many of a check's {@link Sample#changes} a result must have seen to count as passed. */
    default long changes(Monitored one) throws InterruptedException {
      return 0;
    }
  }

  /** For commands: no passed result outlives a change of the settings or of the check's inputs. */
  private record OnDemand(List<Monitored> selected, long deadlineNs) implements MaxAge {
    @Override
    public Duration of(Monitored one, Membership membership) {
      return ON_DEMAND;
    }

    @Override
    public void prepare(SampleBatch batch, Membership membership) {
      if (membership.quorate()) {
        selected.stream()
            .flatMap(one -> one.inputs().stream())
            .distinct()
            .forEach(inputs -> batch.refresh(inputs, membership, Duration.ZERO, true));
      }
    }

    @Override
    public long changes(Monitored one) throws InterruptedException {
      if (one.inputs().isPresent()) {
        one.inputs().get().await(deadlineNs);
      }
      return one.sample().changes();
    }
  }

  /** Each check's interval, unless it can be skipped. */
  private final class Intervals implements MaxAge {
    private final BiConsumer<Monitored, Membership> skipped;

    Intervals(BiConsumer<Monitored, Membership> skipped) {
      this.skipped = skipped;
    }

    @Override
    public Duration of(Monitored one, Membership membership) throws InterruptedException {
      if (!canSkip(one, membership)) {
        return one.check().interval();
      }
      skipped.accept(one, membership);
      return UnchangedInputs.LONG_LIFETIME;
    }

    @Override
    public void prepare(SampleBatch batch, Membership membership) {
      for (Monitored one : checks) {
        if (membership.quorate() && one.inputs().isPresent()) {
          batch.refresh(one.inputs().get(), membership, one.check().interval(), true);
        }
      }
    }
  }

  private final List<Monitored> checks;
  private final ClusterView cluster;
  private final LongSupplier nanos;

  /** A query that needs the daemon, unlike the membership. */
  private final Sample<Boolean> daemon;

  private final BooleanSupplier booting;

  /** The time of the last {@link #recordScrape}. */
  private volatile OptionalLong scrapedNs = OptionalLong.empty();

  /** Makes all checks due when maintenance mode changes. It reads /etc/pve, which may hang. */
  private final Sample<Object> maintenance;

  /** The last reading of {@link #maintenance}; null before the first. */
  private volatile @Nullable Object lastMaintenance;

  /** The version of the settings at the last report; guarded by this object. */
  private Optional<Long> lastSettings = Optional.empty();

  /** Replaced only when it differs, so that the samples compare it by identity. */
  private final AtomicReference<Membership> lastMembership =
      new AtomicReference<>(new Membership(false, List.of(), false));

  /** For a node that has booted, in a cluster without maintenance mode. */
  public HealthMonitor(List<NamedCheck> checks, ClusterView cluster, LongSupplier nanos) {
    this(checks, cluster, nanos, () -> false, List::of);
  }

  /**
   * @param booting whether this node is still joining after its boot; it must not block
   * @param maintenance a value that changes with maintenance mode
   */
  public HealthMonitor(
      List<NamedCheck> checks,
      ClusterView cluster,
      LongSupplier nanos,
      BooleanSupplier booting,
      Callable<Object> maintenance) {
    this.booting = booting;
    this.maintenance =
        new Sample<>("check-maintenance", () -> noteMaintenance(maintenance.call()), nanos);
    Map<NamedCheck.Inputs, Sample<Optional<?>>> shared = new HashMap<>();
    Function<NamedCheck.Inputs, Sample<Optional<?>>> sampleOf =
        inputs ->
            shared.computeIfAbsent(
                inputs, _ -> new Sample<>("check-inputs", interned(inputs), nanos));
    this.checks =
        checks.stream()
            .map(check ->
                new Monitored(
                    check,
                    new Sample<>("check-" + check.name(), check.body(), nanos),
                    check.inputs().map(sampleOf),
                    new UnchangedInputs(nanos, UnchangedInputs.LONG_LIFETIME)))
            .toList();
    this.cluster = cluster;
    this.nanos = nanos;
    this.daemon = new Sample<>("check-daemon", this::awaitDaemon, nanos);
  }

  /**
   * For commands. A slow check contributes its previous result, unless that is an OK from before a
   * change. One with findings is repeated soon even if it is costly: whoever has applied the remedy
   * waits for the finding to go.
   */
  public HealthReport current() throws InterruptedException {
    return current(checks);
  }

  /**
   * As {@link #current()}, for one check.
   *
   * @throws InvalidInput if there is no such check
   */
  public HealthReport current(String name) throws InterruptedException {
    List<Monitored> named = checks.stream().filter(one -> one.check().name().equals(name)).toList();
    if (named.isEmpty()) {
      throw new InvalidInput(
          Message.of("health.check.missing", "unknown health check '{name}'", Quoted.of(name)));
    }
    return current(named);
  }

  private HealthReport current(List<Monitored> selected) throws InterruptedException {
    return report(
        selected,
        new OnDemand(selected, System.nanoTime() + FILE_READ.toNanos()),
        outcome -> !outcome.findings().isEmpty(),
        WAIT,
        FIRST_RESULT);
  }

  /** Makes a check due, because what it reads has changed. */
  public void expire(String name) {
    checks.stream()
        .filter(one -> one.check().name().equals(name))
        .forEach(one -> one.sample().expire());
  }

  /** For alerts: each check runs at its own interval, unless its inputs are unchanged. */
  public HealthReport periodic() throws InterruptedException {
    return report(checks, new Intervals((_, _) -> {}), _ -> false, WAIT, Duration.ZERO);
  }

  /**
   * As {@link #periodic}, for metrics, which state each result's age and so need not wait long. A
   * skipped check is as recent as the reading of its unchanged inputs.
   */
  public HealthReport scraped() throws InterruptedException {
    recordScrape();
    Map<String, Duration> confirmed = new HashMap<>();
    BiConsumer<Monitored, Membership> confirm =
        (one, membership) ->
            one.inputs()
                .flatMap(inputs -> inputs.valid(membership, HUNG))
                .ifPresent(reading ->
                    confirmed.put(
                        one.check().name(),
                        Duration.ofNanos(nanos.getAsLong() - reading.beganNs())));

    List<HealthReport.Entry> entries = new ArrayList<>();
    for (HealthReport.Entry entry :
        report(checks, new Intervals(confirm), _ -> false, SCRAPE_WAIT, WAIT).checks()) {
      Duration age = confirmed.getOrDefault(entry.name(), entry.age());
      entries.add(
          age.compareTo(entry.age()) < 0
              ? new HealthReport.Entry(entry.name(), entry.outcome(), age)
              : entry);
    }
    return new HealthReport(entries);
  }

  /** Notes that a monitoring system has polled this node's metrics. */
  public void recordScrape() {
    scrapedNs = OptionalLong.of(nanos.getAsLong());
  }

  public boolean wasScrapedRecently() {
    OptionalLong last = scrapedNs;
    return last.isPresent()
        && nanos.getAsLong() - last.getAsLong() <= SCRAPE_INTERVAL_MAX.toNanos();
  }

  /** Equal readings are one instance, so they are compared once and not for each check. */
  private Callable<Optional<?>> interned(NamedCheck.Inputs inputs) {
    AtomicReference<Optional<?>> last = new AtomicReference<>(Optional.empty());
    return () -> {
      Optional<?> now = inputs.call();
      if (!now.equals(last.get())) {
        last.set(now);
        checks.stream()
            .filter(one -> one.check().inputs().equals(Optional.of(inputs)))
            .forEach(one -> one.sample().noteChange());
      }
      return last.get();
    };
  }

  private synchronized void noteSettings(Optional<Long> now) {
    if (!now.equals(lastSettings)) {
      lastSettings = now;
      checks.forEach(one -> one.sample().noteChange());
    }
  }

  /** The last result, unless it is an OK from before one of that many changes. */
  private static Optional<Sample.Reading<CheckOutcome>> result(
      Monitored one, Membership membership, long changes) {
    boolean outdated = one.sample().predates(changes);
    return one.sample()
        .valid(membership, HUNG)
        .filter(reading ->
            !outdated
                || reading
                    .value()
                    .filter(outcome -> outcome.status() == HealthStatus.OK)
                    .isEmpty());
  }

  /** Inputs that fail or are slow to read count as changed. */
  private boolean canSkip(Monitored one, Membership membership) throws InterruptedException {
    Sample<Optional<?>> inputs = one.inputs().orElse(null);
    if (inputs == null) {
      return false;
    }
    inputs.refresh(membership, one.check().interval(), _ -> true);
    Optional<?> current =
        inputs.await(System.nanoTime() + FILE_READ.minus(inputs.running()).toNanos())
            ? inputs.valid(membership, HUNG).flatMap(Sample.Reading::value).orElse(Optional.empty())
            : Optional.empty();
    Sample.Reading<CheckOutcome> last = one.sample().valid(membership, HUNG).orElse(null);
    CheckOutcome outcome = last == null ? null : last.value().orElse(null);
    if (last == null || outcome == null || !one.check().stands(outcome)) {
      return one.unchanged().skips(Optional.empty(), OptionalLong.empty());
    }
    // A command's run may have seen a fault that came and went between two readings of the inputs.
    Optional<?> compared =
        outcome.status() == HealthStatus.OK
            ? current
            : current.map(value -> List.of(value, outcome));
    return one.unchanged().skips(compared, OptionalLong.of(last.beganNs()))
        && nanos.getAsLong() - last.beganNs() < one.check().lifetimeOf(outcome).toNanos();
  }

  /** Keeps results ready on a node that does not report. */
  public HealthReport standby() throws InterruptedException {
    return report(
        checks,
        (one, _) -> one.check().name().equals(QUORUM) ? one.check().interval() : STANDBY,
        _ -> false,
        Duration.ZERO,
        Duration.ZERO);
  }

  private HealthReport report(
      List<Monitored> selected,
      MaxAge maxAge,
      Predicate<CheckOutcome> urgent,
      Duration wait,
      Duration waitForFirst)
      throws InterruptedException {
    Membership membership;
    try {
      ClusterInfo info = cluster.info();
      membership =
          lastMembership.accumulateAndGet(
              new Membership(
                  info.quorate() || !info.clustered(), info.nodes(), booting.getAsBoolean()),
              (old, now) -> now.equals(old) ? old : now);
    } catch (Refused unavailable) {
      return withoutClusterFs(selected);
    }
    noteSettings(cluster.settingsVersion());
    SampleBatch.run(batch -> {
      batch.refresh(daemon, membership, Duration.ZERO, true);
      batch.refresh(maintenance, membership, Duration.ZERO, true);
      maxAge.prepare(batch, membership);
    });
    if (!daemonResponds()) {
      return withoutClusterFs(selected);
    }

    maintenance.await(System.nanoTime() + FILE_READ.minus(maintenance.running()).toNanos());
    Predicate<Monitored> isRunnable =
        one -> membership.quorate() || one.check().name().equals(QUORUM);
    List<Monitored> runnable = selected.stream().filter(isRunnable).toList();
    long deadlineNs = System.nanoTime() + wait.toNanos();
    Map<String, Long> changes = new HashMap<>();
    for (Monitored one : runnable) {
      changes.put(one.check().name(), maxAge.changes(one));
    }
    Function<Monitored, Optional<Sample.Reading<CheckOutcome>>> result =
        one -> result(one, membership, changes.getOrDefault(one.check().name(), 0L));
    for (Monitored one : runnable) {
      expireIfRejected(one, result);
      one.sample().refresh(membership, maxAge.of(one, membership), urgent);
    }
    long firstDeadlineNs = System.nanoTime() + waitForFirst.toNanos();
    for (Monitored one : runnable) {
      // A check that hangs is waited for once, not by every report.
      if (one.sample().running().compareTo(ON_DEMAND) < 0) {
        one.sample().await(deadlineNs);
      }
      // The run that has just ended may have begun before the membership changed.
      while (result.apply(one).isEmpty()
          && one.sample().running().compareTo(waitForFirst) < 0
          && firstDeadlineNs - System.nanoTime() > 0) {
        expireIfRejected(one, result);
        one.sample().refresh(membership, ON_DEMAND);
        one.sample().await(firstDeadlineNs);
      }
    }
    return new HealthReport(
        selected.stream()
            .map(one ->
                isRunnable.test(one)
                    ? entry(one, membership, result.apply(one))
                    : unknown(one, Message.of("health.check.no-quorum", "this node has no quorum")))
            .toList());
  }

  private Object noteMaintenance(Object now) {
    if (lastMaintenance != null && !now.equals(lastMaintenance)) {
      checks.forEach(one -> one.sample().expire());
    }
    lastMaintenance = now;
    return now;
  }

  /** A booting node cannot tell a failure from its own missing daemons and outdated files. */
  private static CheckOutcome unlessBooting(boolean booting, CheckOutcome outcome) {
    return booting && outcome.status() == HealthStatus.CRITICAL
        ? CheckOutcome.unknown(Message.of("health.check.booting", "this node is starting"))
        : outcome;
  }

  private boolean daemonResponds() throws InterruptedException {

    return daemon.await(System.nanoTime() + DAEMON_SILENT.minus(daemon.running()).toNanos());
  }

  private boolean awaitDaemon() throws InterruptedException {
    while (true) {
      try {
        var unused = cluster.refusal();
        return true;
      } catch (Refused silent) {
        Thread.sleep(WAIT);
      }
    }
  }

  private static void expireIfRejected(
      Monitored one, Function<Monitored, Optional<Sample.Reading<CheckOutcome>>> result) {
    if (one.sample().isIdle() && result.apply(one).isEmpty()) {
      one.sample().expire();
    }
  }

  private HealthReport.Entry entry(
      Monitored one, Membership membership, Optional<Sample.Reading<CheckOutcome>> result) {
    return result
        .map(reading ->
            new HealthReport.Entry(
                one.check().name(),
                unlessBooting(
                    membership.booting(),
                    reading.value().orElseGet(() -> CheckOutcome.unknown(reading.error()))),
                Duration.ofNanos(nanos.getAsLong() - reading.beganNs())))
        .orElseGet(() ->
            unknown(
                one,
                one.sample().running().toSeconds() == 0
                    ? Message.of("health.check.no-result", "it has no result yet")
                    : Message.of(
                        "health.check.running",
                        "it is still running after {time}",
                        Words.period(one.sample().running()))));
  }

  private HealthReport withoutClusterFs(List<Monitored> selected) {
    Finding down =
        Finding.critical(
                QUORUM + "/clusterfs",
                Message.of(
                    "finding.quorum.clusterfs", "quorate-clusterfs does not respond on this node"),
                Message.of(
                    "remedy.quorum.clusterfs",
                    "See 'journalctl -u quorate-clusterfs'. If the daemon hangs, restart it."))
            .notNotified();
    return new HealthReport(
        selected.stream()
            .map(one ->
                one.check().name().equals(QUORUM)
                    ? new HealthReport.Entry(
                        QUORUM,
                        unlessBooting(
                            booting.getAsBoolean(), CheckOutcome.of(Message.EMPTY, List.of(down))),
                        Duration.ZERO)
                    : unknown(
                        one,
                        Message.of(
                            "health.check.no-clusterfs", "the cluster file system is unavailable")))
            .toList());
  }

  private static HealthReport.Entry unknown(Monitored one, Message reason) {
    return new HealthReport.Entry(one.check().name(), CheckOutcome.unknown(reason), Duration.ZERO);
  }
}
