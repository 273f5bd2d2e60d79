package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.lease.Lease;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.watchdog.Protection;
import org.quorate.ha.watchdog.WatchdogRecord;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.Tree;

/** A restart of quorate-ha leaves no watchdog armed without a daemon that renews its lease. */
class DaemonRestartTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final ServiceId CONTAINER = ServiceId.parse("ct:200");
  private static final NodeName NODE1 = FakeCluster.name(1);
  private static final ShutdownRequest RESTART =
      new ShutdownRequest(ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.CONDITIONAL);

  private FakeCluster cluster;
  private HaFiles files;

  @BeforeEach
  void createGuestsOnNode1(@TempDir Path directory) throws IOException {
    cluster = new FakeCluster(directory);
    cluster.shutdownMax = Duration.ofSeconds(30);
    files = new HaFiles(new Tree(cluster.etcPve, Duration.ofSeconds(5)));
    request("started");
    Path containers = Files.createDirectories(cluster.etcPve.resolve("nodes/node1/lxc"));
    Files.writeString(containers.resolve("200.conf"), "memory: 96\n");
    Files.writeString(cluster.etcPve.resolve("nodes/node1/qemu-server/100.conf"), "memory: 96\n");
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  @Execution(CONCURRENT)
  void theOnlyMasterFreezesItsOwnGuests() throws Exception {
    for (int restart = 0; restart < 2; restart++) {
      cluster.start(1);
      until(
          "the guests are protected",
          () -> cluster.running.size() == 2 && cluster.watchdogs.contains(1));
      stopNode1();
      assertThat(states()).containsOnly(ServiceState.FREEZE);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"freeze", "ignore"})
  @Execution(CONCURRENT)
  void aRestartWhileDisarmedArmsNothing(String mode) throws Exception {
    startWithAnotherMaster();
    files.queueCommand("disarm-ha " + mode);
    until("node1 is disarmed", () -> !cluster.watchdogs.contains(1));
    stopNode1();
  }

  @ParameterizedTest
  @ValueSource(strings = {"freeze", "ignore"})
  @Execution(CONCURRENT)
  void theSuccessorOfAKilledDaemonCompletesTheDisarming(String mode) throws Exception {
    startWithAnotherMaster();
    cluster.killDaemon(1);
    files.queueCommand("disarm-ha " + mode);
    until("disarming has begun", () -> files.managerStatus().disarm() != null);
    cluster.start(1);
    until("node1 is disarmed", () -> !cluster.watchdogs.contains(1));
    until("its lease has ended without expiring", () -> !cluster.holdsLock(1));
    assertThat(files.lrmStatus(NODE1).orElseThrow().unguarded()).isTrue();
  }

  @Test
  @Execution(CONCURRENT)
  void maintenanceThatIsRequestedDuringARestartLeavesNoGuestFrozen() throws Exception {
    startWithAnotherMaster();
    stopNode1();
    files.queueCommand("enable-node-maintenance node1");
    until(
        "the request is stored", () -> files.managerStatus().maintenanceRequests().contains(NODE1));
    cluster.start(1);
    until(
        "node1 is in maintenance",
        () -> files.managerStatus().node(NODE1) == NodeState.MAINTENANCE);
    assertThat(states()).doesNotContain(ServiceState.FREEZE);
  }

  @Test
  @Execution(CONCURRENT)
  void guestsThatCannotLeaveANodeInMaintenanceAreFrozenUntilItsDaemonIsBack() throws Exception {
    enterMaintenanceWithTheGuests();

    stopNode1();
    assertThat(states()).containsOnly(ServiceState.FREEZE);
    assertThat(files.managerStatus().node(NODE1)).isEqualTo(NodeState.MAINTENANCE);

    cluster.start(1);
    until("the guests are unfrozen", () -> states().allMatch(ServiceState.STARTED::equals));
    awaitMaintenance();
    assertThat(cluster.watchdogs).contains(1);
    cluster.migrates = true;
    pinGuestsTo("node2");
    until("the VM has left", () -> cluster.running.getOrDefault(VM, 0) == 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"freeze", "ignore"})
  @Execution(CONCURRENT)
  void disarmingReleasesTheWatchdogOfANodeInMaintenance(String mode) throws Exception {
    enterMaintenanceWithTheGuests();

    files.queueCommand("disarm-ha " + mode);
    until("node1 is disarmed", () -> !cluster.watchdogs.contains(1));
    stopNode1();

    cluster.start(1);
    files.queueCommand("arm-ha");
    until("node1 is armed", () -> cluster.watchdogs.contains(1));
    until("the guests are unfrozen", () -> states().allMatch(ServiceState.STARTED::equals));
    awaitMaintenance();
  }

  private void pinGuestsTo(String node) throws IOException {
    Files.writeString(
        cluster.etcPve.resolve("ha/rules.cfg"),
        "node-affinity: pinned\n\tresources vm:100,ct:200\n\tstrict 1\n\tnodes " + node + "\n");
  }

  private void enterMaintenanceWithTheGuests() throws IOException {
    pinGuestsTo("node1");
    startWithAnotherMaster();
    files.queueCommand("enable-node-maintenance node1");
    awaitMaintenance();
  }

  private void awaitMaintenance() {
    until(
        "node1 is in maintenance",
        () ->
            files.managerStatus().node(NODE1) == NodeState.MAINTENANCE
                && files.lrmStatus(NODE1).orElseThrow().state() == LrmState.MAINTENANCE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Execution(CONCURRENT)
  void unreadableResourcesHideNoGuestThatRunsWithoutAnOrder(boolean newProcess) throws Exception {
    cluster.shutdownMax = Duration.ofSeconds(3);
    startWithAnotherMaster();
    request("stopped");
    until("the guests are stopped", () -> states().allMatch(ServiceState.STOPPED::equals));
    if (newProcess) {
      cluster.killDaemon(1);
    }
    makeResourcesUnreadable();
    cluster.running.put(VM, 1);
    if (newProcess) {
      Files.delete(cluster.etcPve.resolve(HaFiles.lrmPath(NODE1)));
      cluster.start(1);
      until(
          "the lease is renewed",
          () -> files.lrmStatus(NODE1).orElseThrow().state() == LrmState.ACTIVE);
    }

    var unused = cluster.daemon(1).shutDown(RESTART);

    assertThat(cluster.watchdogs.contains(1) || cluster.running.isEmpty())
        .as("protected, or stopped by a round that had read the resources")
        .isTrue();
  }

  @Test
  @Execution(CONCURRENT)
  void anUnreadableFileDoesNotMakeANodeClaimToBeGuarded() throws Exception {
    startWithAnotherMaster();
    files.queueCommand("disarm-ha ignore");
    until("node1 is disarmed", () -> !cluster.holdsLock(1));
    cluster.killDaemon(1);
    files.queueCommand("arm-ha");
    until("HA is armed", () -> files.managerStatus().disarm() == null);
    makeResourcesUnreadable();
    var published = new FutureTask<>(() -> files.lrmStatus(NODE1).orElseThrow());
    cluster.beforeArming =
        id -> {
          if (id == 1) {
            published.run();
          }
        };

    cluster.start(1);

    until("node1 arms its watchdog", published::isDone);
    assertThat(published.get().unguarded()).isTrue();
  }

  @Test
  @Execution(CONCURRENT)
  void anAnnouncedRestartWaitsForALongerLeaseThatEndsWithIt() throws Exception {
    Files.writeString(
        cluster.etcPve.resolve("corosync.conf"),
        "totem {\ntoken: 1000\n}\nquorum {\nprovider: corosync_votequorum\n}\n");
    startWithAnotherMaster();
    Lease usual = recordedLease();

    Path announcement = announceRestart().file();

    assertThat(recordedLease().outlasts(60_000)).isTrue();
    assertThat(promiseMs()).isEqualTo(recordedLease().victimEndMs());

    cluster.killDaemon(1);
    cluster.start(1);
    Path second = announceRestart().file();
    assertThat(recordedLease()).isEqualTo(usual.outlastingRestart());

    Files.move(announcement, announcement.resolveSibling("corosync.1"));
    Files.move(second, second.resolveSibling("corosync.999999999999999"));
    until("the usual lease is promised", () -> promiseMs() == usual.victimEndMs());
    assertThat(recordedLease()).isEqualTo(usual);

    cluster.unmount();
    var unused = announceRestart();
    assertThat(recordedLease()).as("it could not be published").isEqualTo(usual);
  }

  private AnnouncedRestart announceRestart() throws IOException {
    Path directory = Files.createDirectories(cluster.settings(1).run().resolve("ha-restarts"));
    String name = "corosync." + (SystemCalls.bootMs() + 90_000);
    Files.createFile(directory.resolve(name + ".waiting"));
    AnnouncedRestart restart = new AnnouncedRestart(Files.createFile(directory.resolve(name)));
    until("the restart may begin", () -> !restart.isWaiting());
    return restart;
  }

  private Lease recordedLease() {
    return WatchdogRecord.read(cluster.settings(1).run().resolve(Protection.WATCHDOG))
        .terms()
        .orElseThrow()
        .lease();
  }

  private long promiseMs() throws IOException {
    return files.lrmStatus(NODE1).orElseThrow().promise().orElseThrow();
  }

  private void makeResourcesUnreadable() throws IOException {
    Path directory = Files.createSymbolicLink(cluster.etcPve.resolve("link"), cluster.etcPve);
    Files.move(
        directory, cluster.etcPve.resolve(HaFiles.RESOURCES), StandardCopyOption.ATOMIC_MOVE);
  }

  private void startWithAnotherMaster() {
    cluster.start(2);
    until("node2 is master", () -> files.managerStatus().masterNode() != null);
    cluster.start(1);
    until("the starts are confirmed", () -> records().allMatch(ServiceRecord::running));
    assertThat(cluster.running).containsEntry(VM, 1).containsEntry(CONTAINER, 1);
  }

  private void stopNode1() throws InterruptedException {
    assertThat(cluster.daemon(1).shutDown(RESTART)).as("stopped before the timeout").isTrue();
    cluster.killDaemon(1);
    assertThat(cluster.watchdogs).doesNotContain(1);
    assertThat(cluster.running).containsEntry(VM, 1).containsEntry(CONTAINER, 1);
  }

  private void request(String state) throws IOException {
    files.write(
        SectionConfig.parse(
            "vm: 100\n\tstate %s\n\nct: 200\n\tstate %s\n".formatted(state, state)));
  }

  private Stream<ServiceRecord> records() throws IOException {
    return Stream.of(VM, CONTAINER).map(files.managerStatus().services()::get);
  }

  private Stream<ServiceState> states() throws IOException {
    return records().map(ServiceRecord::state);
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what).atMost(Duration.ofSeconds(60)).ignoreExceptions().until(condition);
  }
}
