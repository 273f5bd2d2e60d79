package org.quorate.health.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

class HealthMonitorTest implements ClusterView {
  private static final NodeName NODE = new NodeName("node1");
  private static final Callable<CheckOutcome> FINE =
      () -> CheckOutcome.ok(Message.verbatim("fine"));

  private final AtomicLong nanos = new AtomicLong();
  private final Semaphore answers = new Semaphore(1);
  private final AtomicInteger runs = new AtomicInteger();
  private volatile boolean quorate = true;
  private volatile boolean peerOnline = true;
  private volatile boolean daemonRuns = true;
  private volatile boolean daemonIsPaused;
  private volatile long settings;

  @Override
  public Optional<Long> settingsVersion() {
    return Optional.of(settings);
  }

  @Override
  public ClusterInfo info() {
    if (!daemonRuns) {
      throw new Refused("no daemon");
    }
    return new ClusterInfo(
        NODE,
        1,
        true,
        quorate,
        true,
        false,
        "test",
        1,
        1,
        List.of(new ClusterNode(new NodeName("node2"), 2, peerOnline, peerOnline, "")));
  }

  @Override
  public Optional<String> refusal() {
    if (daemonIsPaused) {
      answers.acquireUninterruptibly(2);
    }
    return Optional.empty();
  }

  @Override
  public Optional<byte[]> published(NodeName node, String key) {
    return Optional.empty();
  }

  @Override
  public List<LogEntry> log(int max) {
    return List.of();
  }

  @AfterEach
  void release() {
    answers.release(100);
  }

  private HealthMonitor monitor(Callable<CheckOutcome> storages) {
    Duration interval = Duration.ofSeconds(5);
    return new HealthMonitor(
        List.of(
            new NamedCheck("storages", interval, storages),
            new NamedCheck(HealthMonitor.QUORUM, interval, FINE)),
        this,
        nanos::get);
  }

  /** Responds once, then hangs. */
  private CheckOutcome hanging() throws InterruptedException {
    runs.incrementAndGet();
    answers.acquire();
    return CheckOutcome.ok(Message.verbatim("fine"));
  }

  private static void shows(HealthMonitor monitor, String... texts) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(monitor.current().checks())
                .extracting(entry -> entry.outcome().text())
                .containsExactly(texts));
  }

  @Test
  void aHangingCheckBecomesUnknownAndBlocksNoOther() throws Exception {
    HealthMonitor monitor = monitor(this::hanging);
    shows(monitor, "fine", "fine");
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    assertThat(monitor.periodic().checks().getFirst().age()).hasSeconds(5);
    nanos.addAndGet(Duration.ofSeconds(20).toNanos());
    shows(monitor, "could not be checked: it is still running after 20 s", "fine");
    assertThat(monitor.current().status().exitCode()).isEqualTo(3);
    await().atMost(Duration.ofMinutes(1)).until(() -> runs.get() == 2);
    answers.release(100);
    shows(monitor, "fine", "fine");
  }

  /** The membership is still known then, from the daemon's last event. */
  @Test
  void aPausedDaemonIsAFinding() throws Exception {
    daemonIsPaused = true;
    HealthMonitor monitor = monitor(FINE);

    assertThat(monitor.current().findings())
        .extracting(found -> found.title().text())
        .containsExactly("quorate-clusterfs does not respond on this node");
    daemonIsPaused = false;
    answers.release(2);
    shows(monitor, "fine", "fine");
  }

  @Test
  void aFindingOfACostlyCheckGoesSoonAfterItsRemedy() {
    AtomicInteger problems = new AtomicInteger(1);
    HealthMonitor monitor =
        monitor(() -> {
          runs.incrementAndGet();
          nanos.addAndGet(Duration.ofSeconds(3).toNanos());
          return problems.get() == 0
              ? CheckOutcome.ok(Message.verbatim("fine"))
              : CheckOutcome.of(
                  Message.EMPTY,
                  List.of(
                      Finding.warning(
                          "storages/a", Message.verbatim("gone"), Message.verbatim("Mount."))));
        });
    await().atMost(Duration.ofMinutes(1)).until(() -> isReported(monitor) && runs.get() >= 2);
    problems.set(0);
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    shows(monitor, "fine", "fine");
  }

  private static boolean isReported(HealthMonitor monitor) throws InterruptedException {
    return !monitor.current().findings().isEmpty();
  }

  @Test
  void aResultDoesNotSurviveAMembershipChange() {
    HealthMonitor monitor = monitor(this::hanging);
    shows(monitor, "fine", "fine");
    peerOnline = false;
    shows(monitor, "could not be checked: it has no result yet", "fine");
  }

  @Test
  void aCheckThatFailsIsUnknown() {
    shows(
        monitor(() -> {
          throw new IOException("I/O error");
        }),
        "could not be checked: I/O error",
        "fine");
    shows(
        monitor(() -> {
          throw new IllegalStateException("a defect");
        }),
        "could not be checked: internal error, see 'journalctl -u quorate-api'",
        "fine");
  }

  @Test
  void withoutQuorumOrTheFileSystemNothingElseIsKnown() throws Exception {
    HealthMonitor monitor = monitor(FINE);
    shows(monitor, "fine", "fine");
    quorate = false;
    shows(monitor, "could not be checked: this node has no quorum", "fine");
    daemonRuns = false;
    shows(
        monitor,
        "could not be checked: the cluster file system is unavailable",
        "quorate-clusterfs does not respond on this node");
    assertThat(monitor.current().findings())
        .extracting(Finding::id)
        .containsExactly("quorum/clusterfs");
  }

  @Test
  void aCommandWaitsForTheFirstResultAfterAMembershipChange() throws Exception {
    HealthMonitor monitor =
        monitor(() -> {
          if (runs.incrementAndGet() == 1) {
            Thread.sleep(700); // longer than a command waits to replace a result
          }
          return CheckOutcome.ok(Message.verbatim("run " + runs));
        });
    var unused = monitor.standby();
    peerOnline = false;
    assertThat(monitor.current().checks().getFirst().outcome().text()).isEqualTo("run 2");
  }

  private HealthMonitor withInputs(NamedCheck.Inputs inputs, CheckOutcome outcome) {
    return withInputs(inputs, () -> outcome);
  }

  private HealthMonitor withInputs(NamedCheck.Inputs inputs, Callable<CheckOutcome> body) {
    return new HealthMonitor(
        List.of(
            new NamedCheck(
                "storages",
                Duration.ofSeconds(5),
                Optional.of(inputs),
                () -> {
                  runs.incrementAndGet();
                  return body.call();
                })),
        this,
        nanos::get);
  }

  private void untilSkipped(HealthMonitor monitor) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          nanos.addAndGet(Duration.ofSeconds(5).toNanos());
          return monitor.periodic().checks().getFirst().age().toSeconds() == 20;
        });
  }

  /** Waits with a frozen clock, so no result expires. */
  private void runsInNextRound(Callable<HealthReport> round) {
    int before = runs.get();
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    await().until(() -> round.call().checks().getFirst().age().isZero() && runs.get() > before);
  }

  @Test
  void aSkippedCheckRunsForACommandAndWhenItsInputsChangeFailOrHang() {
    AtomicReference<NamedCheck.Inputs> inputs = new AtomicReference<>(() -> Optional.of(1));
    HealthMonitor monitor = withInputs(() -> inputs.get().call(), CheckOutcome.ok(Message.EMPTY));
    untilSkipped(monitor);
    runsInNextRound(monitor::current);
    for (NamedCheck.Inputs other :
        List.<NamedCheck.Inputs>of(
            () -> Optional.of(2),
            () -> {
              throw new IOException("I/O error");
            },
            () -> {
              answers.acquire(2);
              return Optional.of(1);
            })) {
      inputs.set(() -> Optional.of(1));
      untilSkipped(monitor);
      inputs.set(other);
      runsInNextRound(monitor::periodic);
    }
  }

  @Test
  void aCheckThatHasNotPassedIsNeverSkipped() {
    HealthMonitor monitor =
        withInputs(() -> Optional.of(1), CheckOutcome.ok(Message.EMPTY).without(List.of(NODE)));
    for (int i = 0; i < 5; i++) {
      runsInNextRound(monitor::periodic);
    }
  }

  @Test
  void aCheckThatHasPassedOnlyForACommandRunsAgain() {
    CheckOutcome passed = CheckOutcome.ok(Message.EMPTY);
    AtomicReference<CheckOutcome> outcome = new AtomicReference<>(passed.without(List.of(NODE)));
    HealthMonitor monitor = withInputs(() -> Optional.of(1), outcome::get);
    runsInNextRound(monitor::periodic);
    runsInNextRound(monitor::periodic);
    outcome.set(passed);
    runsInNextRound(monitor::current);
    runsInNextRound(monitor::periodic);
  }

  @Test
  void aHangingReadingBlocksNoOtherOfItsBatch() throws Exception {
    answers.drainPermits();
    Sample<CheckOutcome> behind = new Sample<>("behind", FINE, nanos::get);
    SampleBatch.run(batch -> {
      batch.refresh(new Sample<>("hanging", this::hanging, nanos::get), NODE, Duration.ZERO, false);
      batch.refresh(behind, NODE, Duration.ZERO, false);
    });
    await().until(() -> behind.valid(NODE, Duration.ZERO).isPresent());
  }

  @Test
  void aScrapeCountsForFiveMinutes() throws Exception {
    HealthMonitor monitor = monitor(FINE);
    var unused = monitor.periodic();
    assertThat(monitor.wasScrapedRecently()).isFalse();
    unused = monitor.scraped();
    nanos.addAndGet(Duration.ofMinutes(5).toNanos());
    assertThat(monitor.wasScrapedRecently()).isTrue();
    nanos.incrementAndGet();
    assertThat(monitor.wasScrapedRecently()).isFalse();
  }

  @Test
  void metricsCountUnchangedInputsAsAResult() throws Exception {
    HealthMonitor monitor = withInputs(() -> Optional.of(1), CheckOutcome.ok(Message.EMPTY));
    untilSkipped(monitor);
    int before = runs.get();
    assertThat(monitor.scraped().checks().getFirst().age()).isZero();
    assertThat(runs).hasValue(before);
  }

  @Test
  void anExactResultStandsUnlessACommandHasSeenAnother() {
    CheckOutcome incomplete = CheckOutcome.ok(Message.EMPTY).without(List.of(NODE));
    AtomicReference<CheckOutcome> outcome = new AtomicReference<>(CheckOutcome.ok(Message.EMPTY));
    NamedCheck check =
        NamedCheck.exact(
            "redundancy",
            Duration.ofSeconds(5),
            () -> Optional.of(1),
            () -> {
              runs.incrementAndGet();
              return outcome.get();
            });
    HealthMonitor monitor = new HealthMonitor(List.of(check), this, nanos::get);
    untilSkipped(monitor);
    outcome.set(incomplete);
    runsInNextRound(monitor::current);
    runsInNextRound(monitor::periodic);
    untilSkipped(monitor);
  }

  @Test
  void aCheckOfAFeatureInUseRunsEachMinute() {
    HealthMonitor monitor = withInputs(() -> Optional.of(1), CheckOutcome.ok(Message.EMPTY));
    untilSkipped(monitor);
    nanos.addAndGet(Duration.ofSeconds(30).toNanos());
    runsInNextRound(monitor::periodic);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCommandGetsNoOkFromBeforeAChange(boolean ofAFile) throws Exception {
    AtomicInteger published = new AtomicInteger();
    NamedCheck check =
        new NamedCheck(
            "storages",
            Duration.ofSeconds(5),
            Optional.of(() -> Optional.of(published.get())),
            () -> {
              // Costly, so that it is not repeated for a minute.
              nanos.addAndGet(Duration.ofSeconds(3).toNanos());
              return CheckOutcome.ok(Message.verbatim("saw " + (settings + published.get())));
            });
    HealthMonitor monitor = new HealthMonitor(List.of(check), this, nanos::get);
    await()
        .until(() ->
            monitor.current().status() == HealthStatus.OK
                && nanos.get() > Duration.ofSeconds(5).toNanos());
    if (ofAFile) {
      settings = 1;
    } else {
      published.set(1);
    }
    assertThat(monitor.current().checks().getFirst().outcome().text()).isNotEqualTo("saw 0");
    shows(monitor, "saw 1");
  }
}
