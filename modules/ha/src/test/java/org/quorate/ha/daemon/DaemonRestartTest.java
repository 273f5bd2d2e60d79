package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.tree.Tree;

/** A restart of quorate-ha leaves no watchdog armed without a daemon that renews its lease. */
class DaemonRestartTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final NodeName NODE1 = FakeCluster.name(1);

  private FakeCluster cluster;
  private HaFiles files;

  @BeforeEach
  void createGuestOnNode1(@TempDir Path directory) throws IOException {
    cluster = new FakeCluster(directory);
    cluster.shutdownMax = Duration.ofSeconds(30);
    files = new HaFiles(new Tree(cluster.etcPve, Duration.ofSeconds(5)));
    Files.writeString(cluster.etcPve.resolve("ha/resources.cfg"), "vm: 100\n\tstate started\n");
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
          "the guest is protected",
          () -> cluster.running.containsKey(VM) && cluster.watchdogs.contains(1));
      stopNode1();
      assertThat(state()).isEqualTo(ServiceState.FREEZE);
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
    assertThat(state()).isNotEqualTo(ServiceState.FREEZE);
  }

  private void startWithAnotherMaster() {
    cluster.start(2);
    until("node2 is master", () -> files.managerStatus().masterNode() != null);
    cluster.start(1);
    until("the start is confirmed", () -> files.managerStatus().services().get(VM).running());
    assertThat(cluster.running).containsEntry(VM, 1);
  }

  private void stopNode1() throws InterruptedException {
    var restart =
        new ShutdownRequest(
            ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.CONDITIONAL);
    assertThat(cluster.daemon(1).shutDown(restart)).as("stopped before the timeout").isTrue();
    cluster.killDaemon(1);
    assertThat(cluster.watchdogs).doesNotContain(1);
    assertThat(cluster.running).containsEntry(VM, 1);
  }

  private ServiceState state() throws IOException {
    return files.managerStatus().services().get(VM).state();
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what).atMost(Duration.ofSeconds(60)).ignoreExceptions().until(condition);
  }
}
