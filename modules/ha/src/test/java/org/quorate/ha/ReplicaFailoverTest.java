package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.ReplicatedCluster.DISK;
import static org.quorate.ha.ReplicatedCluster.SECOND_DISK;
import static org.quorate.ha.Stage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.VmId;
import org.quorate.model.config.Sites;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaCatalogText;
import org.quorate.tree.replication.SuspectReplicas;
import org.quorate.tree.replication.SyncTiming;

/** The manager, why and forecast agree on the replica that a guest fails over to. */
class ReplicaFailoverTest {
  private ReplicatedCluster cluster;

  @BeforeEach
  void fiveNodes(@TempDir Path directory) throws IOException {
    cluster = new ReplicatedCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** The newer replica is on the node that the scheduler ranks lower. */
  private void newerOnNode4OlderOnNode2(String config) throws IOException {
    cluster.guest(100, "node3", config);
    cluster.guest(101, "node4", "");
    cluster.replica(100, 0, "node2", 30);
    cluster.replica(100, 1, "node4", 2);
  }

  private void waitsAfterFailure(int vmid, String home) throws IOException {
    assertThat(cluster.forecastData(home))
        .containsEntry("all-ha-guests-run", 0)
        .containsEntry("restarts", List.of());
    cluster.fail(home);
    assertThat(cluster.stage.state("vm:" + vmid)).isEqualTo(ServiceState.RECOVERY);
    assertThat(cluster.stage.record("vm:" + vmid).node()).isEqualTo(node(home));
    assertThat(cluster.runsOn(vmid)).isEqualTo("nowhere");
  }

  @ParameterizedTest
  @ValueSource(strings = {"basic", "static", "dynamic"})
  void theNewestReplicaWinsOverLoad(String mode) throws IOException {
    cluster.write("datacenter.cfg", "crs: ha=" + mode + "\n");
    newerOnNode4OlderOnNode2(DISK);
    cluster.settle();
    assertThat(cluster.forecast("node3"))
        .contains("vm:100 on node4", "from its replica there, 2 min old")
        .doesNotContain("skipped");
    assertThat(cluster.why(100))
        .contains("if node3 fails, it fails over to its replica on node4, 2 min old");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node4");
  }

  @Test
  void aNodeWhoseDiskHangsGetsOnlyTheGuestsWhoseNewestReplicaItHas() throws IOException {
    newerOnNode4OlderOnNode2(DISK);
    cluster.guest(102, "node3", "");
    cluster.settle();
    cluster.hungDisks.addAll(List.of(node("node1"), node("node2"), node("node4")));
    assertThat(cluster.forecast("node3")).contains("vm:100 on node4", "vm:102 on node5");

    cluster.fail("node3");

    assertThat(cluster.runsOn(100)).isEqualTo("node4");
    assertThat(cluster.runsOn(102)).isEqualTo("node5");
  }

  @Test
  void theNewestReplicaWinsOverTheSite() throws IOException {
    cluster.write(Sites.PATH, "site: a\n\tnodes node2,node3\n\nsite: b\n\tnodes node4\n");
    newerOnNode4OlderOnNode2(DISK);
    cluster.settle();
    assertThat(cluster.situation().placement().sites().together(node("node3"), node("node4")))
        .isFalse();
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node4");
  }

  @Test
  void theOrderOfSyncsDecidesAndNotTheirClocks() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node2", 1);
    cluster.replica(100, 1, "node4", 600);
    cluster.settle();
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node4");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          strict      | is not allowed by rule 'ours'
          priority    | has a lower priority in rule 'ours'
          apart       | runs vm:101, which rule 'ours' keeps separate from it
          maintenance | is in maintenance
          offline     | is offline
          restricted  | does not have storage 'nas'
          unreachable | cannot reach storage 'nas'
          memory      | has not enough memory: it needs 2.0 GiB, 1.5 GiB are free
          """)
  void aNewerReplicaThatIsPassedOverIsNamedWithTheReason(String cause, String reason)
      throws IOException {
    newerOnNode4OlderOnNode2(DISK + "scsi0: nas:100/vm-100-disk-0.raw,size=1G\n");
    cluster.settle();
    String affinity = "node-affinity: ours\n\tresources vm:100\n\tnodes ";
    switch (cause) {
      case "strict" -> cluster.write("ha/rules.cfg", affinity + "node2,node3\n\tstrict 1\n");
      case "priority" -> cluster.write("ha/rules.cfg", affinity + "node3:3,node2:2,node4:1\n");
      case "apart" ->
          cluster.write(
              "ha/rules.cfg",
              "resource-affinity: ours\n\tresources vm:100,vm:101\n\taffinity negative\n");
      case "maintenance" -> cluster.stage.queue.add("enable-node-maintenance node4");
      case "offline" -> cluster.fail("node4");
      case "restricted" -> cluster.append("storage.cfg", "\tnodes node2,node3\n");
      case "unreachable" ->
          cluster.reports.put(
              "node4",
              ImpairmentReport.of(
                  List.of(
                      new Impairment(Facility.storage("nas"), Impairment.Stage.SUSPECTED, 70, "")),
                  Set.of()));
      default -> cluster.memoryGib.put("node4", 4L);
    }
    cluster.settle();

    assertThat(cluster.why(100))
        .contains("it fails over to its replica on node2, 30 min old")
        .contains("the newer replica on node4 is skipped: node4 " + reason);
    assertThat(cluster.forecast("node3"))
        .contains("vm:100 on node2", "from its replica there, 30 min old")
        .contains("the newer replica on node4, 2 min old, is skipped: node4 " + reason);
    assertThat(cluster.forecastData("node3").get("restarts"))
        .asString()
        .contains("replica-node=node2, replica-minutes=30")
        .contains("newer-replicas=[{replica-node=node4, replica-minutes=2, why=node4 " + reason);
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
    assertThat(cluster.stage.told)
        .anyMatch(line -> line.contains("replica_passed_over") && line.contains(reason));
  }

  @Test
  void aGuestWithoutItsFirstSyncWaitsAndStartsWhenItsNodeIsBack() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.job(100, 0, "node2");
    cluster.settle();
    assertThat(cluster.forecast("node3"))
        .contains("not recovered", "node2 has no replica of its disks")
        .contains("run 'pvesr schedule-now 100-0' while node3 is up");
    waitsAfterFailure(100, "node3");
    assertThat(cluster.why(100))
        .contains("no node has a replica", "wait for node3 to return")
        .doesNotContain("schedule-now", "so it can fail over");
    cluster.stage.powerOn("node3");
    cluster.settle();
    assertThat(cluster.runsOn(100)).isEqualTo("node3");
  }

  @Test
  void aCurrentReplicaHasNoAgeLimitAndIsNoDataLoss() throws IOException {
    cluster.guest(100, "node3", DISK, "max-replica-age 5");
    cluster.catalog(100, ReplicaCatalog::atRest);
    cluster.replica(100, 0, "node2", 30);
    cluster.settle();
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
    assertThat(cluster.stage.told)
        .filteredOn(line -> line.contains("replica_chosen"))
        .singleElement()
        .asString()
        .contains("current_replica_chosen");
  }

  @Test
  void aNodeThatIsBackWinsOverAPreferredReplica() throws IOException {
    cluster.guest(100, "node3", DISK, "max-replica-age 5");
    cluster.replica(100, 0, "node2", 30);
    cluster.settle();
    waitsAfterFailure(100, "node3");
    cluster.write("ha/rules.cfg", "node-affinity: ours\n\tresources vm:100\n\tnodes node2:2\n");
    cluster.write("ha/resources.cfg", "vm: 100\n");
    cluster.stage.powerOn("node3");
    cluster.settle();
    assertThat(cluster.stage.told)
        .anyMatch(line -> line.contains("recovery service=vm:100 from=node3 to=node3"));
    assertThat(cluster.runsOn(100)).as("it migrates afterwards").isEqualTo("node2");
  }

  @Test
  void aLeftoverJobDoesNotRestrictAGuestOnSharedStorage() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node2", 1);
    cluster.configure(
        100, "virtio0: nas:100/vm-100-disk-0.raw\nunused0: tank:100/vm-100-disk-0.qcow2\n");
    cluster.settle();
    assertThat(cluster.forecast("node2", "node3"))
        .contains("vm:100 on node1")
        .doesNotContain("replica");
    cluster.fail("node2", "node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewGuestDoesNotStartFromADestroyedGuestsReplica(boolean catalog) throws IOException {
    cluster.guest(100, "node3", DISK + "meta: ctime=1000\n");
    cluster.job(100, 0, "node2");
    if (catalog) {
      cluster.sync(100, 0, "node2", 60);
    }
    cluster.write("nodes/node3/replicas", "100-0 node2 " + (ReplicatedCluster.now() - 60) + "\n");
    cluster.configure(100, DISK + "meta: ctime=" + ReplicatedCluster.now() + "\n");
    cluster.settle();
    assertThat(cluster.why(100)).doesNotContain("min old");
    waitsAfterFailure(100, "node3");
  }

  @Test
  void aReplicaThatLacksANewDiskIsNotUsedUntilThatLineIsDeleted() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node2", 1);
    cluster.configure(100, DISK + SECOND_DISK);
    cluster.settle();
    String gap = "node2 has an incomplete replica: virtio1 is not in the replica";
    String remedy =
        "to start the guest without virtio1, delete that line from /etc/pve/nodes/node3/qemu-server/100.conf";
    assertThat(List.of(cluster.why(100), cluster.forecast("node3")))
        .allSatisfy(text -> assertThat(text).contains(gap, "'pvesr schedule-now 100-0'", remedy));
    waitsAfterFailure(100, "node3");
    assertThat(cluster.why(100)).contains(gap, "wait for node3 to return", remedy);
    cluster.configure(100, DISK);
    cluster.settle();
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          virtio0: tank:100/vm-100-disk-0.qcow2,size=2G | virtio0 was resized
          virtio0: tank:100/vm-100-disk-7.qcow2,size=1G | virtio0 is not in the replica
          vmgenid: 5c5c5c5c-0000-0000-0000-000000000000 | virtio0 was replaced
          scsi1: tank:100/vm-100-disk-1.raw,replicate=no | scsi1 has replicate=0
          scsi1: /dev/sdb                               | scsi1 is a host device
          efidisk0: tank:100/vm-100-disk-1.raw          | efidisk0 is not in the replica
          """)
  void everyKindOfGapKeepsTheGuestFromTheReplica(String line, String gap) throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node2", 1);
    cluster.configure(100, (line.startsWith("virtio0") ? "" : DISK) + line + "\n");
    cluster.settle();
    assertThat(cluster.forecast("node3")).contains(gap);
    waitsAfterFailure(100, "node3");
    assertThat(cluster.why(100)).contains(gap);
  }

  @Test
  void aReplicaThatIsGoneCountsForNothing() throws IOException {
    newerOnNode4OlderOnNode2(DISK);
    cluster.catalog(
        100,
        catalog ->
            catalog.reported(
                node("node4"), catalog.replica(node("node4")).map(point -> point.id()), Set.of()));
    cluster.settle();
    assertThat(cluster.why(100))
        .contains("virtio0 is not in the replica")
        .doesNotContain("is 2 min old");
    assertThat(cluster.forecast("node3")).contains("vm:100 on node2");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
  }

  @Test
  void aCloudInitDriveNeedsNoReplica() throws IOException {
    cluster.guest(100, "node3", DISK + "ide2: tank:100/vm-100-cloudinit.qcow2,media=cdrom\n");
    cluster.replica(100, 0, "node2", 1);
    cluster.settle();
    assertThat(cluster.forecast("node3")).contains("vm:100 on node2", "from its replica there");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
  }

  @Test
  void aLocalIsoImageIsEjectedAndKeepsNoGuestDown() throws IOException {
    cluster.guest(100, "node3", DISK + "ide2: local:iso/a.iso,media=cdrom\n");
    cluster.replica(100, 0, "node2", 1);
    cluster.settle();
    assertThat(cluster.forecast("node3")).contains("vm:100 on node2");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
  }

  @Test
  void aRecoveryPointInTheFutureHasNoAgeAndPassesNoLimit() throws IOException {
    cluster.guest(100, "node3", DISK, "max-replica-age 5");
    cluster.replica(100, 0, "node2", -1440);
    cluster.settle();
    assertThat(cluster.why(100))
        .contains("its replica there is of unknown age")
        .doesNotContain("min old");
    waitsAfterFailure(100, "node3");
    assertThat(cluster.why(100)).contains("its timestamp is in the future", "pvesr recover 100");
  }

  @Test
  void withoutALimitItIsUsedAndItsAgeIsUnknown() throws IOException {
    cluster.guest(100, "node3", DISK, "max-replica-age 0");
    cluster.replica(100, 0, "node2", -1440);
    cluster.settle();
    assertThat(cluster.forecast("node3")).contains("from its replica there, of unknown age");
    assertThat(cluster.forecastData("node3").get("restarts"))
        .asString()
        .doesNotContain("replica-minutes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          */15              | 2027-01-08T12:00:02Z | 2027-01-08T12:29:00Z |                    | node2
          */15              | 2027-01-08T12:00:02Z | 2027-01-08T12:31:00Z |                    | nowhere
          */15              | 2001-01-08T12:00:02Z | 2001-01-08T12:14:00Z |                    | node2
          */15              | 2041-01-08T12:00:02Z | 2041-01-08T12:14:00Z |                    | node2
          */15              | 2041-01-08T12:00:02Z | 2041-01-22T12:00:00Z |                    | nowhere
          */15              | 2027-01-08T12:00:02Z | 2027-01-07T12:00:00Z |                    | nowhere
          mon..fri 2:00 UTC | 2027-01-08T02:00:02Z | 2027-01-11T02:10:00Z |                    | node2
          mon..fri 2:00 UTC | 2027-01-05T02:00:02Z | 2027-01-06T03:00:00Z |                    | nowhere
          */15              | 2027-01-08T12:00:02Z | 2027-01-22T12:00:00Z | max-replica-age 0  | node2
          */15              | 2027-01-08T12:00:02Z | 2027-01-08T12:59:00Z | max-replica-age 60 | node2
          */15              | 2027-01-08T12:00:02Z | 2027-01-08T12:04:50Z | max-replica-age 5  | node2
          */15              | 2027-01-08T12:00:02Z | 2027-01-08T12:06:00Z | max-replica-age 5  | nowhere
          """)
  void theAgeIsMeasuredAtTheFailureOnTheFailedNodesClock(
      String schedule, Instant synced, Instant failed, @Nullable String option, String runsOn)
      throws IOException {
    cluster.schedule = schedule;
    cluster.guest(100, "node3", DISK, Stream.ofNullable(option).toArray(String[]::new));
    cluster.job(100, 0, "node2");
    cluster.sync(100, 0, "node2", ReplicatedCluster.now() - synced.getEpochSecond());
    cluster.settle();
    cluster.lastStatus("node3", failed.getEpochSecond(), LrmMode.ACTIVE);

    assertThat(cluster.forecast("node3"))
        .contains(runsOn.equals("node2") ? "vm:100 on node2" : "not recovered");
    cluster.fail("node3");

    assertThat(cluster.runsOn(100)).isEqualTo(runsOn);
    assertThat(cluster.why(100).contains("pvesr recover 100")).isEqualTo(runsOn.equals("nowhere"));
  }

  @ParameterizedTest
  @CsvSource({
    "false, , nowhere",
    "false, max-replica-age 60, nowhere",
    "true, , node2",
    "false, max-replica-age 0, node2"
  })
  void afterAShutdownOnlyAFinalSyncAllowsAFailover(
      boolean synced, @Nullable String option, String runsOn) throws IOException {
    cluster.guest(100, "node3", DISK, Stream.ofNullable(option).toArray(String[]::new));
    cluster.catalog(100, synced ? ReplicaCatalog::atRest : ReplicaCatalog::inUse);
    cluster.replica(100, 0, "node2", 1);
    cluster.settle();
    cluster.lastStatus("node3", ReplicatedCluster.now(), LrmMode.SHUTDOWN);

    cluster.fail("node3");

    assertThat(cluster.runsOn(100)).isEqualTo(runsOn);
    assertThat(cluster.why(100).contains("without a final sync"))
        .isEqualTo(runsOn.equals("nowhere"));
  }

  @ParameterizedTest
  @CsvSource({"130, node2", "140, nowhere"})
  void aSyncOfAnHourMayTakeAsLongAgain(int minutes, String runsOn) throws IOException {
    cluster.schedule = "*/15";
    cluster.guest(100, "node3", DISK);
    cluster.replica(100, 0, "node2", minutes);
    SyncTiming hour = new SyncTiming(3600, ZoneOffset.UTC);
    cluster.catalog(100, catalog -> catalog.timed(catalog.points().getFirst().id(), hour));
    cluster.settle();
    cluster.lastStatus("node3", ReplicatedCluster.now(), LrmMode.ACTIVE);

    cluster.fail("node3");

    assertThat(cluster.runsOn(100)).isEqualTo(runsOn);
  }

  @Test
  void aSuspectReplicaIsNotUsedWhateverTheLimit() throws IOException {
    cluster.guest(100, "node3", DISK, "max-replica-age 0");
    cluster.replica(100, 0, "node2", 1);
    VmId vmid = new VmId(100);
    String catalog = cluster.files.tree().read(ReplicaCatalog.path(vmid)).orElseThrow();
    String point = ReplicaCatalogText.parse(catalog).points().getFirst().id();
    cluster.write(SuspectReplicas.path(vmid), "{\"suspectReplicas\":[\"" + point + "\"]}");
    cluster.settle();

    waitsAfterFailure(100, "node3");

    assertThat(cluster.why(100)).contains("has a suspect replica", "pvesr recover 100");
  }

  @Test
  void replicasOfAReleasedNodeFailOverNewestFirst() throws IOException {
    cluster.guest(100, "node3", DISK);
    cluster.job(100, 0, "node2");
    cluster.job(100, 1, "node4");
    long now = ReplicatedCluster.now();
    cluster.write(
        "nodes/node3/replicas", "100-0 node2 %d\n100-1 node4 %d\n".formatted(now - 900, now - 120));
    cluster.settle();
    assertThat(cluster.forecast("node3")).contains("vm:100 on node4", "2 min old");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node4");
  }

  @Test
  void aSecondFailureUsesTheReplicaThatIsLeft() throws IOException {
    newerOnNode4OlderOnNode2(DISK);
    cluster.settle();
    assertThat(cluster.forecast("node3", "node4")).contains("vm:100 on node2", "30 min old");
    cluster.fail("node3");
    assertThat(cluster.forecast("node4"))
        .contains("vm:100 on node2", "30 min old")
        .doesNotContain("skipped");
    cluster.fail("node4");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
  }

  @Test
  void theForecastFollowsARecoveryThatIsAboutToHappen() throws IOException {
    cluster.guest(100, "node3", DISK, "max-replica-age 1");
    cluster.replica(100, 0, "node2", 30);
    cluster.replica(100, 1, "node4", 2);
    cluster.settle();
    cluster.fail("node3");
    cluster.write("ha/resources.cfg", "vm: 100\n");
    assertThat(cluster.forecast("node4"))
        .contains("vm:100 on node2", "30 min old")
        .doesNotContain("skipped");
  }

  @Test
  void aReinstalledNodeIsSkippedForAnOlderReplica() throws IOException {
    newerOnNode4OlderOnNode2(DISK);
    cluster.settle();
    Map<VmId, ReplicaCatalog> catalogs = new HashMap<>();
    cluster.catalog(100, catalog -> catalogs.computeIfAbsent(new VmId(100), _ -> catalog));
    cluster.write(
        LocalData.path(node("node4")), LocalData.NONE.ended(node("node4"), catalogs).text());

    assertThat(cluster.forecast("node3")).contains("vm:100 on node2", "reinstalled");
    cluster.fail("node3");
    assertThat(cluster.runsOn(100)).isEqualTo("node2");
  }
}
