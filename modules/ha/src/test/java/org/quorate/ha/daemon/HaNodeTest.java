package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.clusterfs.client.EntryVersions;
import org.quorate.clusterfs.client.OpenEpoch;
import org.quorate.ha.fencing.query.NodeAddresses;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.HeldStates;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.ha.hold.driver.OwnerStamps;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.Tree;

/** Three HA managers over one shared directory, from "add" to a guest's recovery. */
class HaNodeTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final NodeName NODE1 = new NodeName("node1");

  @TempDir Path directory;
  private FakeCluster cluster;
  private HaFiles files;

  @BeforeEach
  void threeNodesWithFenceDevicesAndOneGuest() throws IOException {
    cluster = new FakeCluster(directory);
    files = new HaFiles(new Tree(cluster.etcPve, Duration.ofSeconds(5)));
    write("ha/resources.cfg", "vm: 100\n\tstate started\n");
    write("nodes/node1/qemu-server/100.conf", "lock: backup\nmemory: 96\n");
    StringBuilder devices = new StringBuilder("options delay=0\n");
    for (int id = 1; id <= 3; id++) {
      devices.append("device bmc%d fence_ipmilan ip=10.70.3.10%d\n".formatted(id, id));
      devices.append("connect bmc%d node=node%d\n".formatted(id, id));
    }
    write("ha/fence.cfg", devices.toString());
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  @Execution(CONCURRENT)
  void theMastersAndGuestsNodeIsLostAndTheGuestRunsElsewhereWithinSeconds() throws Exception {
    cluster.start(1);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    until("node1 is master", () -> NODE1.equals(files.managerStatus().masterNode()));
    cluster.start(2);
    cluster.start(3);
    until(
        "the start is confirmed",
        () -> files.managerStatus().services().get(VM).state() == ServiceState.STARTED);
    until("all nodes are known", () -> files.managerStatus().nodes().size() == 3);
    assertThat(cluster.watchdogs).contains(1);

    until("bmc1 is verified", () -> FenceStates.read(files).canFence(NODE1));
    long cut = System.nanoTime();
    cluster.cutPower(1);
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    System.out.println("recovered after " + (System.nanoTime() - cut) / 1_000_000 + " ms");

    assertThat(cluster.violations).isEmpty();
    assertThat(cluster.agentRuns).startsWith("bmc1 OFF", "bmc1 STATUS", "bmc1 STATUS");
    NodeName there = FakeCluster.name(cluster.running.get(VM));
    assertThat(cluster.etcPve.resolve("nodes/" + there + "/qemu-server/100.conf"))
        .hasContent("memory: 96\n");
    until("the ledger shows the proof", () -> files.ledger(NODE1).proven() != null);
    assertThat(files.ledger(NODE1).open())
        .extracting(LedgerFile.Entry::kind)
        .contains("membership-lost", "fence-agent-off", "read-back-off");

    cluster.powerOn(1);
    until("the return closes the ledger", () -> files.ledger(NODE1).open().isEmpty());
    assertThat(files.ledger(NODE1).history()).hasSize(1);
    assertThat(cluster.running).containsEntry(VM, there.equals(FakeCluster.name(2)) ? 2 : 3);
  }

  @ParameterizedTest(name = "{0}")
  @Execution(CONCURRENT)
  @CsvSource({"ceph, 'rbd: disks\n\tpool vms\n'", "scsi, 'lvm: disks\n\tvgname vms\n\tshared 1\n'"})
  void aStorageThatRefusesTheNodeFreesItsGuestWithoutAFenceDevice(String how, String storage)
      throws Exception {
    write("ha/fence.cfg", "options delay=0\n");
    write("ceph.conf", "[global]\n");
    write("storage.cfg", storage);
    write("quorate.cfg", "ha: reservations=disks\n");
    write("nodes/node1/qemu-server/100.conf", "memory: 96\nscsi0: disks:vm-100-disk-0,size=1G\n");
    cluster.start(2);
    until("node2 is master", () -> files.managerStatus().masterNode() != null);
    cluster.start(1);
    cluster.start(3);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    until(
        "the start is confirmed",
        () -> Boolean.TRUE.equals(files.managerStatus().services().get(VM).running()));
    cluster.cutPower(1);
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    assertThat(cluster.violations).isEmpty();
    assertThat(cluster.agentRuns).startsWith(how + " OFF", how + " STATUS", how + " STATUS");
    until("the ledger shows the proof", () -> files.ledger(NODE1).proven() != null);
    assertThat(files.ledger(NODE1).proven().proof()).isEqualTo("storage");
    assertThat(cluster.refused).containsExactly("node1");

    cluster.powerOn(1);
    until("the return closes the ledger", () -> files.ledger(NODE1).open().isEmpty());
    until("the storage takes node1 again", () -> cluster.refused.isEmpty());
  }

  @Test
  @Execution(CONCURRENT)
  void aFailoverSeesTheLatestSyncEvenIfItsChangeEventWasMissed() throws Exception {
    write("nodes/node1/qemu-server/100.conf", "scsi0: local:100/vm-100-disk-0.raw\n");
    write("replication.cfg", "local: 100-0\n\ttarget node2\n\nlocal: 100-1\n\ttarget node3\n");
    String times = "100-0 node2 %d\n100-1 node3 %d\n";
    long now = System.currentTimeMillis() / 1000;
    write("nodes/node1/replicas", times.formatted(now - 20, now - 30));
    cluster.start(2);
    until("node2 is master", () -> files.managerStatus().masterNode() != null);
    cluster.start(1);
    cluster.start(3);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    until("the start is confirmed", () -> files.managerStatus().services().get(VM).running());
    until(
        "node3 is online",
        () -> files.managerStatus().node(FakeCluster.name(3)) == NodeState.ONLINE);
    write("nodes/node1/replicas", times.formatted(now - 20, now - 10));
    assertThat(files.lrmStatus(NODE1).orElseThrow().lastSeenSeconds()).isPresent();
    until("bmc1 is verified", () -> FenceStates.read(files).canFence(NODE1));
    cluster.cutPower(1);
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    assertThat(cluster.running).containsEntry(VM, 3);
    assertThat(cluster.violations).isEmpty();
  }

  @Test
  @Execution(CONCURRENT)
  void aNodeThatWasBackUnnoticedIsFencedAgainBeforeItsLockIsBroken() throws Exception {
    startWithTheGuestOnNode1AndTheMasterOnNode2();
    write("ha/rules.cfg", "node-affinity: only\n\tnodes node1\n\tresources vm:100\n\tstrict 1\n");
    cluster.cutPower(1);
    until(
        "vm:100 waits for a node",
        () -> files.managerStatus().services().get(VM).state() == ServiceState.RECOVERY);
    cluster.abandonLock(1, "priv/lock/ha_manager_lock");
    until(
        "a second power-off",
        () -> cluster.agentRuns.stream().filter("bmc1 OFF"::equals).count() == 2);
  }

  @Test
  @Execution(CONCURRENT)
  void withAQuorumDeviceNoNodeIsPoweredOffUntilAnEpochIsOpen() throws Exception {
    startWithTheGuestOnNode1AndTheMasterOnNode2();
    cluster.report(new OpenEpoch(0, 0, true, true, Set.of(), Set.of()));
    cluster.cutPower(1);
    until("the loss is recorded", () -> !files.ledger(NODE1).open().isEmpty());
    await().during(Duration.ofSeconds(2)).until(() -> !cluster.agentRuns.contains("bmc1 OFF"));
    cluster.report(new OpenEpoch(7, 0, true, true, Set.of(), Set.of()));
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    assertThat(cluster.agentRuns).contains("bmc1 OFF");
  }

  @Test
  @Execution(CONCURRENT)
  void anAgentThatTheLastRoundOfAStoppingDaemonStartsIsCancelled() throws Exception {
    write("ha/fence.cfg", "options delay=0\n");
    write("ceph.conf", "[global]\n");
    write("storage.cfg", "rbd: disks\n\tpool vms\n");
    write("nodes/node1/qemu-server/100.conf", "scsi0: disks:vm-100-disk-0,size=1G\n");
    AtomicBoolean started = new AtomicBoolean();
    AtomicBoolean cancelled = new AtomicBoolean();
    cluster.rack =
        (_, _, _, _) -> {
          if (started.getAndSet(true)) {
            return () -> {};
          }
          List.of(2, 3).forEach(id -> cluster.daemon(id).close());
          return () -> cancelled.set(true);
        };
    startWithoutFenceDevices();
    cluster.cutPower(1);
    until("the agent is cancelled", cancelled::get);
  }

  private void startWithTheGuestOnNode1AndTheMasterOnNode2() throws Exception {
    startWithoutFenceDevices();
    until("bmc1 is verified", () -> FenceStates.read(files).canFence(NODE1));
  }

  private void startWithoutFenceDevices() throws Exception {
    cluster.start(2);
    until("node2 is master", () -> files.managerStatus().masterNode() != null);
    cluster.start(1);
    cluster.start(3);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    until("the start is confirmed", () -> files.managerStatus().services().get(VM).running());
  }

  @Test
  @Execution(CONCURRENT)
  void aNodeThatFailsWhileItQueuesACommandDoesNotDelayTheFailover() throws Exception {
    startWithTheGuestOnNode1AndTheMasterOnNode2();
    cluster.abandonLock(1, "priv/lock/domain-ha");
    write(HaFiles.COMMANDS, "disable-node-maintenance node3\n");
    cluster.cutPower(1);
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    assertThat(files.commandsPending()).isTrue();
    cluster.dropLocks();
    until("the command is executed", () -> !files.commandsPending());
    assertThat(cluster.violations).isEmpty();
  }

  @Test
  @Execution(CONCURRENT)
  void anAcceptedStopThatWaitsForTheEditLockDoesNotDelayAFailover() throws Exception {
    ServiceId other = ServiceId.parse("vm:101");
    NodeName node2 = FakeCluster.name(2);
    write("ha/resources.cfg", "vm: 100\n\tstate started\n\nvm: 101\n\tstate started\n");
    write("nodes/node2/qemu-server/101.conf", "memory: 96\n");
    ServiceRecord accepted =
        ServiceRecord.of(ServiceState.STARTED, node2, "uid").withCommand(List.of("stop", "0"));
    files.write(
        new ManagerStatus(null, 0, Map.of(), Map.of(other, accepted), Set.of(), null, Map.of()));
    cluster.abandonLock(1, "priv/lock/domain-ha");

    startWithTheGuestOnNode1AndTheMasterOnNode2();
    cluster.cutPower(1);
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    assertThat(files.managerStatus().services().get(other).command()).isEqualTo(accepted.command());

    cluster.dropLocks();
    until(
        "vm:101 is stopped",
        () -> files.managerStatus().services().get(other).state() == ServiceState.STOPPED);
    assertThat(files.resources().managed().get(other).requested())
        .isEqualTo(RequestedState.STOPPED);
    assertThat(cluster.violations).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"false, 3", "true, 2"})
  @Execution(CONCURRENT)
  void aGuestFailsOverToANodeWhoseDiskHangsOnlyIfThereIsNoOther(boolean bothHang, int target)
      throws Exception {
    startWithTheGuestOnNode1AndTheMasterOnNode2();
    until("all nodes are known", () -> files.managerStatus().nodes().size() == 3);
    cluster.report(
        new OpenEpoch(7, 0, false, false, Set.of(), bothHang ? Set.of(2, 3) : Set.of(2)));
    cluster.cutPower(1);
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    assertThat(cluster.running).containsEntry(VM, target);
  }

  @Test
  @Execution(CONCURRENT)
  void aMemberThatFindsItselfRefusedAsksToBeTakenAgain() throws Exception {
    cluster.start(1);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    cluster.refused.add("node1");
    until("the storage takes node1 again", () -> cluster.refused.isEmpty());
  }

  @Test
  @Execution(CONCURRENT)
  void aKilledDaemonFindsItsGuestRunningAndLeavesItAlone() throws Exception {
    for (int id = 1; id <= 3; id++) {
      cluster.start(id);
    }
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    cluster.killDaemon(1);
    assertThat(cluster.watchdogs).contains(1);
    Files.delete(cluster.etcPve.resolve("nodes/node1/lrm_status"));
    cluster.start(1);
    until(
        "the new daemon manages its guests",
        () -> files.lrmStatus(FakeCluster.name(1)).orElseThrow().state() == LrmState.ACTIVE);
    assertThat(cluster.running).containsEntry(VM, 1);
    assertThat(cluster.violations).isEmpty();
    assertThat(cluster.agentRuns).isEmpty();
    assertThat(cluster.watchdogs).contains(1);
  }

  @Test
  @Execution(CONCURRENT)
  void anOrderlyEndFreezesTheGuestAndClosesTheWatchdog() throws Exception {
    for (int id = 1; id <= 3; id++) {
      cluster.start(id);
    }
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    until("a master is there", () -> files.managerStatus().masterNode() != null);
    boolean inTime =
        cluster
            .daemon(1)
            .shutDown(
                new ShutdownRequest(
                    ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.CONDITIONAL));
    assertThat(inTime).isTrue();
    assertThat(cluster.watchdogs).doesNotContain(1);
    assertThat(cluster.running).containsEntry(VM, 1);
  }

  @Test
  @Execution(CONCURRENT)
  void aGuestThatRunsAndDoesNotAnswerIsStartedAgain() throws Exception {
    write(
        "ha/quorate-probes.cfg",
        "probe: vm:100\n\tcheck agent\n\tinterval 2\n\tstrikes 2\n\tgrace 0\n");
    for (int id = 1; id <= 3; id++) {
      cluster.start(id);
    }
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    until(
        "the start is confirmed",
        () -> files.managerStatus().services().get(VM).state() == ServiceState.STARTED);
    until("the probe had an answer", () -> cluster.probed.contains(VM));
    cluster.silent.add(VM);
    until("vm:100 was started again", () -> cluster.silent.isEmpty());
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    assertThat(cluster.violations).isEmpty();
    assertThat(cluster.agentRuns).isEmpty();
  }

  @Test
  @Execution(CONCURRENT)
  void theStateThatALostHostHeldIsRestoredByAnyOtherNode() throws Exception {
    write("ha/resources.cfg", "vm: 100\n\tstate disabled\n\nvm: 300\n\tstate disabled\n");
    HeldStates.hold(files, VM, NODE1);
    HeldStates.hold(files, ServiceId.parse("vm:300"), FakeCluster.name(3));
    cluster.start(2);
    cluster.cutPower(1);
    Path resources = cluster.etcPve.resolve(HaFiles.RESOURCES);
    until("the state is back", () -> Files.readString(resources).contains("disabled"));
    assertThat(resources).hasContent("vm: 100\n\tstate disabled\n\nvm: 300\n\tstate ignored\n");
  }

  @Test
  @Execution(CONCURRENT)
  void anUnmountedFileSystemDoesNotEmptyTheListOfGuestsToStop() throws Exception {
    cluster.start(1);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    Path list = directory.resolve("run/node1/ha-guests");
    assertThat(list).hasContent("vm:100");

    cluster.unmount();

    await()
        .during(Duration.ofSeconds(2))
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(list).hasContent("vm:100"));
  }

  @Test
  @Execution(CONCURRENT)
  void aNodeWithoutAnyHaLockIsNotShot() throws Exception {
    for (int id = 1; id <= 3; id++) {
      cluster.start(id);
    }
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    until("a master is there", () -> files.managerStatus().masterNode() != null);
    NodeName master = files.managerStatus().masterNode();
    int idle = master != null && master.equals(new NodeName("node3")) ? 2 : 3;
    cluster.cutPower(idle);
    until(
        "the master has noticed",
        () -> files.managerStatus().nodes().get(FakeCluster.name(idle)) == NodeState.UNKNOWN);
    Thread.sleep(1_000);
    assertThat(cluster.agentRuns).isEmpty();
  }

  private void write(String path, String text) throws IOException {
    Files.writeString(cluster.etcPve.resolve(path), text);
  }

  private static void until(String what, java.util.concurrent.Callable<Boolean> condition) {
    await(what).pollInterval(Duration.ofMillis(20)).ignoreExceptions().until(condition);
  }

  @ParameterizedTest(name = "alive: {0}")
  @Execution(CONCURRENT)
  @CsvSource({"true, guests-held", "false, fence-agent-off"})
  void aLostNodeIsProvenByItsOwnAnswerOrByItsDevice(boolean alive, String evidence)
      throws Exception {
    Files.writeString(cluster.corosyncKey(), "key");
    if (alive) {
      cluster.firstAnswerMs = Long.MAX_VALUE; // a busy machine delays answers
    }

    write(
        "corosync.conf", "totem {\n token: 1000\n}\nquorum {\n provider: corosync_votequorum\n}\n");
    startWithTheGuestOnNode1AndTheMasterOnNode2();
    until(
        "node1's addresses are known",
        () ->
            cluster.statusReads.containsAll(
                List.of("node2 node1 " + NodeAddresses.KEY, "node3 node1 " + NodeAddresses.KEY)));
    if (alive) {
      cluster.stopCorosync(1);
    } else {
      cluster.cutPower(1);
    }
    until("the ledger shows the proof", () -> files.ledger(NODE1).proven() != null);
    assertThat(files.ledger(NODE1).open()).extracting(LedgerFile.Entry::kind).contains(evidence);
    assertThat(cluster.agentRuns.contains("bmc1 OFF")).isNotEqualTo(alive);
  }

  @Test
  @Execution(CONCURRENT)
  void theTimeForAFirstAnswerBeginsOnlyWhenTheNodeCanBeAsked() throws Exception {
    AtomicLong nowMs = new AtomicLong();
    var keeper = HaNode.keeper(cluster.settings(2), null);
    Node node =
        new Node(
            FakeCluster.name(2),
            cluster.clusterOf(2),
            files,
            null,
            null,
            null,
            keeper,
            null,
            nowMs::get);
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var silent = new DatagramSocket(loopback);
        var peers = new QueryPeers(node, () -> {})) {
      String addresses = NodeAddresses.text(silent.getLocalPort(), List.of(loopback.getAddress()));
      cluster.clusterOf(1).publish(NodeAddresses.KEY, addresses);
      cluster.stopCorosync(1);
      Path key = Files.writeString(cluster.corosyncKey(), "key");
      peers.answerAt(new QueryPeers.Endpoint(loopback, key, 200));
      var questions = new SelfFencingRounds(node, peers, () -> {});
      questions.run();

      nowMs.addAndGet(1_000);
      peers.run();
      assertThat(questions.answers()).as("before the first question").containsOnlyKeys(NODE1);
      questions.run();
      nowMs.addAndGet(199);
      assertThat(questions.answers()).containsOnlyKeys(NODE1);
      nowMs.addAndGet(1);
      assertThat(questions.answers()).isEmpty();
    }
  }

  @Test
  @Execution(CONCURRENT)
  void aReportedChangeRenewsTheOwnerStamps() throws Exception {
    String config = "nodes/node1/qemu-server/100.conf";
    String lock = "priv/lock/ha_agent_node1_lock";
    Path file = cluster.settings(1).run().resolve("ha-stamps");
    write(
        "corosync.conf",
        "totem {\n cluster_name: test\n config_version: 1\n}\nquorum {\n provider: corosync_votequorum\n}\n");
    cluster.start(1);
    long version = 0;
    for (String path : List.of(config, lock, "", config)) {
      version++;
      var entry = new EntryVersions.Entry(version, version, 1);
      var stamp = Optional.of(new OwnerStamp(version, version, true, version));
      cluster.versions =
          Optional.of(new EntryVersions(1, true, true, Map.of(config, entry, lock, entry)));
      cluster.daemon(1).changed(path);
      // A longer wait would pass without the report.
      await("the stamp is " + stamp)
          .atMost(HoldRounds.STAMP_LIFETIME.minusSeconds(10))
          .until(() -> new OwnerStamps(file).of(VM).equals(stamp));
    }
  }
}
