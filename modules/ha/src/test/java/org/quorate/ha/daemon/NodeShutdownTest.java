package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.files.ClusterShutdownMark;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.OperatorOff;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.lrm.ShutdownRequest.Kind;
import org.quorate.ha.lrm.ShutdownRequest.Policy;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.model.ServiceId;
import org.quorate.testing.Suite;
import org.quorate.tree.Tree;

/** Nodes power off while the guest of node2 takes as long to shut down as the test wants. */
class NodeShutdownTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final ServiceId OTHER = ServiceId.parse("vm:101");

  /** A node that may leave does so after six of its pauses. */
  private static final int PAUSES_OF_A_WAITING_NODE = 15;

  @TempDir Path directory;
  private FakeCluster cluster;
  private HaFiles files;
  private final Object power = new Object();
  private final CompletableFuture<Void> guestIsDown = new CompletableFuture<>();
  private final CompletableFuture<Void> buttonPressed = new CompletableFuture<>();

  /** Runs when a node begins to wait for its guests outside HA. */
  private volatile Runnable beforeOtherGuests = () -> {};

  /** One node's shutdown; its end says whether the watchdog was closed. */
  private final class PowerOff implements NodeShutdown.ServiceManager {
    final AtomicInteger pauses = new AtomicInteger();
    final Future<Boolean> end;

    PowerOff(int id, Policy policy) {
      this(id, policy, Kind.POWER_OFF_NODE);
    }

    PowerOff(int id, Policy policy, Kind kind) {
      HaNode daemon = cluster.daemon(id);
      FutureTask<Boolean> task =
          new FutureTask<>(() -> {
            boolean closed = daemon.shutDownNode(new ShutdownRequest(kind, policy), this);
            synchronized (power) {
              if (cluster.watchdogs.contains(id) || cluster.running.containsValue(id)) {
                cluster.violations.add("node" + id + " went off with a guest or watchdog");
              }
              cluster.cutPower(id);
            }
            return closed;
          });
      end = task;
      Thread.ofVirtual().start(task);
    }

    @Override
    public boolean stopsOtherGuests() {
      beforeOtherGuests.run();
      return false;
    }

    @Override
    public void extendTimeout() {
      pauses.incrementAndGet();
    }

    @Override
    public Duration syncLimit() {
      return Duration.ofMillis(500);
    }

    void assertItKeepsWaiting(int more) {
      int wanted = pauses.get() + more;
      until("the node waits", () -> end.isDone() || pauses.get() >= wanted);
      assertThat(end).isNotDone();
    }

    void assertItEnds() throws Exception {
      until("the node is off", end::isDone);
      assertThat(end.get()).as("the watchdog is closed").isTrue();
    }
  }

  /** Marks a test in which no step may be abandoned, however slow the host is. */
  @Retention(RetentionPolicy.RUNTIME)
  private @interface WithoutShutdownLimit {}

  @BeforeEach
  void aGuestRunsOnNode2(TestInfo test) throws IOException {
    cluster = new FakeCluster(directory);
    cluster.shutdownMax =
        test.getTestMethod().orElseThrow().isAnnotationPresent(WithoutShutdownLimit.class)
            ? Duration.ofHours(1)
            : Duration.ofSeconds(3);
    cluster.beforeStop =
        () -> {
          buttonPressed.complete(null);
          guestIsDown.join();
        };
    files = new HaFiles(new Tree(cluster.etcPve, Duration.ofSeconds(5)));
    Files.writeString(cluster.etcPve.resolve("ha/resources.cfg"), "vm: 100\n\tstate started\n");
    Files.writeString(cluster.etcPve.resolve("nodes/node2/qemu-server/100.conf"), "memory: 96\n");
    for (int id = 1; id <= 3; id++) {
      cluster.start(id);
    }
    until(
        "the guest runs",
        () -> Boolean.TRUE.equals(files.managerStatus().services().get(VM).running()));
  }

  @AfterEach
  void nobodyWasFencedOrWentOffTooEarly() {
    guestIsDown.complete(null);
    cluster.close();
    assertThat(cluster.violations).isEmpty();
    assertThat(cluster.agentRuns).isEmpty();
  }

  @ParameterizedTest
  @Execution(CONCURRENT)
  @EnumSource(Policy.class)
  @Tag(Suite.SLOW)
  void whenAllPowerOffOneEmptyNodeKeepsItsVoteAndTheGuestRunsAgainAfterwards(Policy policy)
      throws Exception {
    PowerOff one = new PowerOff(1, policy);
    PowerOff two = new PowerOff(2, policy);
    PowerOff three = new PowerOff(3, policy);
    until("an empty node is off", () -> one.end.isDone() || three.end.isDone());
    until("the guest shuts down", buttonPressed::isDone);
    PowerOff waiting = one.end.isDone() ? three : one;
    waiting.assertItKeepsWaiting(PAUSES_OF_A_WAITING_NODE);
    assertThat(two.end).isNotDone();

    guestIsDown.complete(null);
    two.assertItEnds();
    waiting.assertItEnds();

    for (int id = 1; id <= 3; id++) {
      cluster.powerOn(id);
    }
    until("the guest runs again", () -> cluster.running.containsKey(VM));
  }

  @ParameterizedTest
  @Execution(CONCURRENT)
  @EnumSource(names = {"MIGRATE", "FREEZE"})
  void aNodeThatPowersOffIsMarkedToStayOffUntilItReturns(Policy policy) throws Exception {
    OperatorOff mark = new OperatorOff(files);
    new PowerOff(3, policy).assertItEnds();
    assertThat(mark.isSet(FakeCluster.name(3))).isTrue();
    cluster.powerOn(3);
    until("the mark is removed", () -> !mark.isSet(FakeCluster.name(3)));
  }

  @Test
  @Execution(CONCURRENT)
  void theSecondEmptyNodeWaitsForANodeThatBeginsLater() throws Exception {
    new PowerOff(1, Policy.CONDITIONAL).assertItEnds();
    PowerOff three = new PowerOff(3, Policy.CONDITIONAL);
    three.assertItKeepsWaiting(PAUSES_OF_A_WAITING_NODE);
    guestIsDown.complete(null);
    new PowerOff(2, Policy.CONDITIONAL).assertItEnds();
    three.assertItEnds();
  }

  @Test
  @Execution(CONCURRENT)
  void aGuestMayTakeLongerThanARestartOfTheDaemon() throws Exception {
    PowerOff two = new PowerOff(2, Policy.CONDITIONAL);
    two.assertItKeepsWaiting(40); // 8 s: more than twice the limit
    assertThat(cluster.watchdogs).contains(2);
    guestIsDown.complete(null);
    two.assertItEnds();
    until("the guest fails over", () -> cluster.running.containsKey(VM));
  }

  @Test
  @Execution(CONCURRENT)
  void aGuestThatCannotMigrateIsShutDown() throws Exception {
    guestIsDown.complete(null);
    new PowerOff(2, Policy.MIGRATE).assertItEnds();
    assertThat(buttonPressed).isDone();
  }

  @ParameterizedTest
  @Execution(CONCURRENT)
  @ValueSource(strings = {"freeze", "ignore"})
  @Tag(Suite.SLOW)
  void aDisarmedNodeWaitsForItsGuestWithoutQuorum(String mode) throws Exception {
    files.queueCommand("disarm-ha " + mode);
    until("HA is disarmed", () -> files.managerStatus().isDisarmed());
    until("no watchdog is armed", cluster.watchdogs::isEmpty);
    new PowerOff(1, Policy.CONDITIONAL).assertItEnds();
    cluster.cutPower(3);
    PowerOff two = new PowerOff(2, Policy.CONDITIONAL);
    two.assertItKeepsWaiting(PAUSES_OF_A_WAITING_NODE);
    assertThat(buttonPressed).isDone();
    assertThat(cluster.watchdogs).isEmpty();
    guestIsDown.complete(null);
    two.assertItEnds();
  }

  @Test
  @Execution(CONCURRENT)
  void aNodeThatLosesQuorumGoesOffWhenItsGuestIsGone() throws Exception {
    PowerOff two = new PowerOff(2, Policy.CONDITIONAL);
    until("the guest shuts down", buttonPressed::isDone);
    synchronized (power) {
      cluster.cutPower(1);
      cluster.cutPower(3);
    }
    two.assertItKeepsWaiting(5);
    guestIsDown.complete(null);
    two.assertItEnds();
  }

  @Test
  @Execution(CONCURRENT)
  void duringAShutdownOfTheClusterAStoppedGuestStaysStopped() throws Exception {
    ClusterShutdownMark mark =
        new ClusterShutdownMark(directory.resolve("run/node2"), SystemCalls::bootMs);
    mark.set();
    cluster.running.remove(VM);
    await().during(Duration.ofSeconds(2)).until(cluster.running::isEmpty);
    mark.clear();
    until("the guest runs again", () -> cluster.running.containsKey(VM));
  }

  @Test
  @Execution(CONCURRENT)
  void aGuestThatArrivesDuringTheShutdownIsShutDownUnderTheLease() throws Exception {
    PowerOff two = new PowerOff(2, Policy.CONDITIONAL);
    until("the guest shuts down", buttonPressed::isDone);
    CompletableFuture<Boolean> armed = new CompletableFuture<>();
    cluster.beforeStop = () -> armed.complete(cluster.watchdogs.contains(2));
    cluster.running.put(OTHER, 2);
    addOtherGuest("node2", "started");
    guestIsDown.complete(null);
    two.assertItEnds();
    assertThat(armed).isCompletedWithValue(true);
  }

  @Test
  @Execution(CONCURRENT)
  @WithoutShutdownLimit
  void anIncomingMigrationIsEndedBeforeTheNodeWaitsWithoutItsLease() throws Exception {
    addOtherGuest("node1", "disabled");
    String pidFile = directory.resolve("run/guests/101.pid").toString();
    Process qemu = new ProcessBuilder("sh", "-c", "read line", "sh", "-pidfile", pidFile).start();
    try {
      cluster.incoming.put(OTHER, 2);
      CompletableFuture<Boolean> armed = new CompletableFuture<>();
      beforeOtherGuests = () -> armed.complete(cluster.watchdogs.contains(2));
      guestIsDown.complete(null);
      new PowerOff(2, Policy.CONDITIONAL).assertItEnds();
      until("the incoming QEMU has ended", () -> !qemu.isAlive());
      assertThat(armed).as("the other guests are safe from a reset").isCompletedWithValue(false);
    } finally {
      qemu.destroyForcibly();
    }
  }

  /** Both guests replicate to node3, and only the first is under HA. Returns the begun syncs. */
  private List<String> replicate(CompletableFuture<Boolean> result) throws IOException {
    files.tree().write("nodes/node2/qemu-server/101.conf", "memory: 96\n");
    files
        .tree()
        .write("replication.cfg", "local: 100-0\n\ttarget node3\n\nlocal: 101-0\n\ttarget node3\n");
    List<String> begun = new CopyOnWriteArrayList<>();
    cluster.finalSync =
        sid -> {
          begun.add(sid + (cluster.running.containsKey(sid) ? " while running" : ""));
          return result.join();
        };
    guestIsDown.complete(null);
    return begun;
  }

  @ParameterizedTest
  @Execution(CONCURRENT)
  @EnumSource(Policy.class)
  @Tag(Suite.SLOW)
  void stoppedGuestsAreSyncedBeforeAnotherNodeMayTakeThem(Policy policy) throws Exception {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    List<String> begun = replicate(result);
    PowerOff two = new PowerOff(2, policy);
    until("a sync begins", () -> !begun.isEmpty() || two.end.isDone());
    two.assertItKeepsWaiting(20); // longer than the limit without progress
    assertThat(cluster.watchdogs.contains(2)).as("the lease").isEqualTo(policy != Policy.FREEZE);
    assertThat(cluster.running).isEmpty();
    result.complete(true);
    two.assertItEnds();
    assertThat(begun).containsExactlyInAnyOrder("vm:100", "vm:101");
  }

  @Test
  @Execution(CONCURRENT)
  void aTargetWaitsForTheFinalSyncUntilAllNodesShutDown() throws Exception {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    List<String> begun = replicate(result);
    PowerOff two = new PowerOff(2, Policy.CONDITIONAL);
    until("a sync begins", () -> !begun.isEmpty() || two.end.isDone());
    PowerOff three = new PowerOff(3, Policy.CONDITIONAL);
    three.assertItKeepsWaiting(PAUSES_OF_A_WAITING_NODE);
    PowerOff one = new PowerOff(1, Policy.CONDITIONAL);
    for (PowerOff node : List.of(one, two, three)) {
      node.assertItEnds();
    }
    result.complete(false);
  }

  @Test
  @Execution(CONCURRENT)
  void aRebootWithoutFailoverDoesNotWaitForALongSync() throws Exception {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    var unused = replicate(result);
    new PowerOff(2, Policy.CONDITIONAL, Kind.REBOOT_NODE).assertItEnds();
    result.complete(false);
  }

  @Test
  @Execution(CONCURRENT)
  void aGuestWithoutReplicasRunsUntilTheFinalSyncHasEnded() throws Exception {
    addOtherGuest("node2", "started");
    until("it runs", () -> cluster.running.containsKey(OTHER));
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    List<String> begun = replicate(result);
    files.tree().write("replication.cfg", "local: 100-0\n\ttarget node3\n");
    PowerOff two = new PowerOff(2, Policy.CONDITIONAL);
    until("a sync begins", () -> !begun.isEmpty());
    two.assertItKeepsWaiting(5);
    assertThat(cluster.running).containsOnlyKeys(OTHER);
    CompletableFuture<Boolean> leased = new CompletableFuture<>();
    cluster.beforeStop = () -> leased.complete(cluster.watchdogs.contains(2));
    result.complete(false);
    two.assertItEnds();
    assertThat(leased).isCompletedWithValue(true);
  }

  private void addOtherGuest(String node, String state) throws IOException {
    files.tree().write("nodes/" + node + "/qemu-server/101.conf", "memory: 96\n");
    files
        .tree()
        .write(HaFiles.RESOURCES, "vm: 100\n\tstate started\n\nvm: 101\n\tstate " + state + "\n");
    until("the master knows it", () -> files.managerStatus().services().containsKey(OTHER));
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what)
        .atMost(Duration.ofSeconds(50))
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions()
        .until(condition);
  }
}
