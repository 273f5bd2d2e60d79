package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.ReplicatedCluster.DISK;
import static org.quorate.ha.ReplicatedCluster.SECOND_DISK;
import static org.quorate.ha.Stage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.RequestedState;

/** The manager orders no migration of a replicated guest that is known to fail. */
class ReplicaMigrationTest {
  private static final String SNAPSHOT = "\n[before]\n" + DISK;
  private static final String PREFERS_NODE3 =
      "node-affinity: home\n\tresources vm:100\n\tnodes node3:2,node2:1\n";

  private ReplicatedCluster cluster;

  @BeforeEach
  void fiveNodes(@TempDir Path directory) throws IOException {
    cluster = new ReplicatedCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void nothingWasOrdered() {
    assertThat(cluster.stage.serviceChanges)
        .noneMatch(change -> change.matches(".* (migrate|relocate|request_start_balance)"));
  }

  @Test
  void failbackWaitsForTheFirstSyncAndLeavesAReplicaBehind() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node2", 9);
    cluster.write("ha/rules.cfg", PREFERS_NODE3);
    cluster.settle();
    cluster.fail("node3");
    cluster.catalog(100, catalog -> catalog.resumedFrom(node("node2"), 1, 1));
    cluster.stage.powerOn("node3");
    cluster.settle();
    nothingWasOrdered();
    assertThat(cluster.why(100)).contains("node3 has no replica of its disks");

    cluster.write("replication.cfg", "");
    cluster.replica(100, 0, "node3", 0);
    cluster.settle();
    assertThat(cluster.runsOn(100)).isEqualTo("node3");

    cluster.catalog(100, catalog -> catalog.leaving(node("node2"), node("node3")));
    assertThat(cluster.forecast("node3"))
        .as("before the job is reversed")
        .contains("vm:100 on node2");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
  }

  @Test
  void aBlockedEvacuationNamesTheNodesThatHaveAReplica() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node4", 1);
    cluster.guest(101, "node3", DISK);
    cluster.job(101, 0, "node2");
    cluster.settle();
    cluster.stage.queue.add("enable-node-maintenance node4");
    cluster.settle();
    cluster.stage.queue.add("enable-node-maintenance node3");
    cluster.settle();
    assertThat(cluster.stage.told)
        .anyMatch(line -> line.matches(".*vm:100.*has a replica on node4, but.*"))
        .anyMatch(line -> line.matches(".*vm:101.*no other node has a replica.*"));
  }

  @Test
  void anOutdatedOrOldReplicaIsEnoughForAMigration() throws IOException {
    cluster.guest(100, "node3", DISK, "max-replica-age 1");
    cluster.replica(100, 0, "node4", 600);
    cluster.configure(100, DISK + SECOND_DISK);
    cluster.settle();
    cluster.stage.queue.add("enable-node-maintenance node3");
    cluster.settle();
    assertThat(cluster.runsOn(100)).isEqualTo("node4");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "migrate vm:100 node2",
        "relocate vm:100 node2",
        "enable-node-maintenance node3",
        "failback",
        "shutdown"
      })
  void aSnapshotKeepsTheGuestOnItsNode(String trigger) throws IOException {
    cluster.guest(100, "node3", DISK + SNAPSHOT);
    cluster.replica(100, 0, "node2", 1);
    cluster.settle();
    switch (trigger) {
      case "failback" ->
          cluster.write("ha/rules.cfg", "node-affinity: ours\n\tresources vm:100\n\tnodes node2\n");
      case "shutdown" ->
          cluster.stage.at("node3").lrmShutdown =
              new ShutdownRequest(
                  ShutdownRequest.Kind.POWER_OFF_NODE, ShutdownRequest.Policy.MIGRATE);
      default -> cluster.stage.queue.add(trigger);
    }
    cluster.settle();
    nothingWasOrdered();
    assertThat(cluster.runsOn(100)).isEqualTo("node3");
    assertThat(cluster.why(100))
        .contains("it cannot migrate: its local disks have snapshots (before)")
        .doesNotContain("node2 is eligible");
    if (!trigger.equals("failback")) {
      assertThat(cluster.stage.told).anyMatch(line -> line.contains("have snapshots (before)"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"scsi1: tank:100/vm-100-disk-1.raw,replicate=0", "scsi1: /dev/sdb"})
  void soDoesADiskThatNoSyncCopies(String line) throws IOException {
    cluster.guest(100, "node3", DISK + line + "\n");
    cluster.replica(100, 0, "node2", 1);
    cluster.settle();
    cluster.stage.queue.add("enable-node-maintenance node3");
    cluster.settle();
    nothingWasOrdered();
    assertThat(cluster.why(100)).contains("it cannot migrate: scsi1 ");
  }

  @Test
  void aSnapshotDoesNotPreventFailoverAndALostOneDoesNotPreventFailback() throws IOException {
    cluster.guest(100, "node3", DISK + SNAPSHOT);
    cluster.replica(100, 0, "node2", 1);
    cluster.write("ha/rules.cfg", PREFERS_NODE3);
    cluster.settle();
    assertThat(cluster.forecast("node3")).contains("vm:100 on node2");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
    cluster.configure(100, DISK + SNAPSHOT + "snapstate: lost\n");
    cluster.stage.powerOn("node3");
    cluster.sync(100, 0, "node3", 0);
    cluster.settle();
    assertThat(cluster.runsOn(100)).isEqualTo("node3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOrderToANodeWithoutAReplicaIsRefused(boolean running) throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node2", 1);
    cluster.stage.request("vm:100", running ? RequestedState.STARTED : RequestedState.STOPPED);
    cluster.settle();
    cluster.stage.queue.add("migrate vm:100 node4");
    cluster.settle();
    nothingWasOrdered();
    assertThat(cluster.stage.told).anyMatch(line -> line.contains("node4 has no replica"));
    cluster.stage.queue.add("migrate vm:100 node2");
    cluster.settle();
    assertThat(cluster.stage.record("vm:100").node()).isEqualTo(node("node2"));
  }

  @Test
  void aGuestDoesNotLeaveAPartnerThatCannotFollow() throws IOException {
    cluster.guest(100, "node3", "");
    cluster.guest(101, "node3", DISK);
    cluster.replica(101, 0, "node2", 1);
    cluster.write(
        "ha/rules.cfg",
        "resource-affinity: ours\n\tresources vm:100,vm:101\n\taffinity positive\n");
    cluster.settle();
    cluster.stage.queue.add("migrate vm:100 node4");
    cluster.settle();
    nothingWasOrdered();
  }

  @Test
  void balancingChoosesATargetThatEveryPartnerCanReach() throws IOException {
    cluster.guest(100, "node3", "");
    cluster.guest(101, "node3", DISK);
    cluster.guest(102, "node3", DISK + SNAPSHOT);
    cluster.replica(101, 0, "node5", 1);
    cluster.replica(102, 0, "node1", 1);
    cluster.write(
        "ha/rules.cfg",
        "resource-affinity: ours\n\tresources vm:100,vm:101\n\taffinity positive\n");
    cluster.write("datacenter.cfg", "crs: ha=static,ha-auto-rebalance=1\n");
    cluster.rounds(15);
    assertThat(List.of(cluster.runsOn(100), cluster.runsOn(101), cluster.runsOn(102)))
        .containsExactly("node5", "node5", "node3");
  }

  @Test
  void aBalancedStartStaysWithItsDisks() throws IOException {
    cluster.write("datacenter.cfg", "crs: ha-rebalance-on-start=1\n");
    cluster.guest(100, "node3", DISK);
    cluster.job(100, 0, "node2");
    cluster.settle();
    nothingWasOrdered();
    assertThat(cluster.runsOn(100)).isEqualTo("node3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailedStartRelocatesOnlyWhereAMigrationCouldGo(boolean snapshot) throws IOException {
    cluster.guest(100, "node3", DISK + (snapshot ? SNAPSHOT : ""));
    cluster.replica(100, 0, "node5", 1);
    cluster.stage.startsFail.add(node("node3"));
    cluster.rounds(15);
    assertThat(cluster.runsOn(100)).isEqualTo(snapshot ? "nowhere" : "node5");
    assertThat(cluster.stage.record("vm:100").node()).isEqualTo(node(snapshot ? "node3" : "node5"));
  }

  @Test
  void theForecastNamesTheReplicaThatProvidesTheDataOfAGuestThatMovesOn() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.guest(101, "node3", DISK);
    cluster.replica(100, 0, "node2", 30);
    cluster.replica(100, 1, "node4", 2);
    cluster.replica(101, 0, "node2", 7);
    cluster.write(
        "ha/rules.cfg",
        "resource-affinity: ours\n\tresources vm:100,vm:101\n\taffinity positive\n");
    cluster.settle();
    assertThat(cluster.forecast("node3"))
        .contains("vm:100 on node2", "from its replica on node4, 2 min old");
    cluster.fail("node3");
    assertThat(List.of(cluster.runsOn(100), cluster.runsOn(101))).containsOnly("node2");
  }
}
