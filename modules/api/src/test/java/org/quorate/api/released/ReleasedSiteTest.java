package org.quorate.api.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.quorate.api.released.ReleasedNode.MIB;
import static org.quorate.api.released.ReleasedNode.V0_4_0;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.container.ContainerBackup;
import org.quorate.backup.verify.RestoreChecks;
import org.quorate.backup.vm.Restores;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.GarbageCollection;
import org.quorate.datastore.Verification;
import org.quorate.guest.moving.records.DepartureRecords;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.ha.observed.ValidationFiles;
import org.quorate.ha.observed.ValidationReport;
import org.quorate.health.incident.Incident;
import org.quorate.health.incident.Incidents;
import org.quorate.migration.replication.Replica;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.remote.ownership.ClaimStatus;
import org.quorate.remote.ownership.ClaimStore;
import org.quorate.storage.VolumeId;
import org.quorate.tree.JsonFile;
import org.quorate.tree.Tree;

/**
 * The data of a site with 0.4.0 opens whole. The cluster {@code demo} (node1 to node3) is paired
 * with {@code far} (far1), and has had a failover and a validation.
 *
 * <ul>
 *   <li>VM 201 has a replica on node2, and VM 204 one in the second cluster. VM 206 has been
 *       switched over to it.
 *   <li>VM 202 and container 203 have archives, and backups in the datastores {@code plain} and
 *       {@code sealed}, which is encrypted. Both also have a backup of the configuration, whose
 *       keys open nothing but this sample.
 *   <li>VM 205 was backed up and destroyed, and its successor was backed up too.
 *   <li>The users' password is {@code sample-password}. The token {@code anna@pve!ci} is
 *       ed06122d-1035-4c92-abe4-090f8234995c.
 * </ul>
 */
class ReleasedSiteTest {
  @TempDir private Path directory;

  private ReleasedNode unpack(String node) throws Exception {
    return ReleasedNode.unpack(V0_4_0, node, directory);
  }

  private static byte[] disk(int offset, int value) {
    return ReleasedNode.written(new byte[6 * MIB], offset, value);
  }

  @ParameterizedTest
  @CsvSource({
    "dumps:backup/vzdump-qemu-202-2027_01_10-02_18_00.tar, backed-up, 1, 0x6b",
    "dumps:backup/vzdump-qemu-202-2027_01_10-02_18_01.vma.zst, backed-up, 1, 0x6b",
    "plain:backup/vm/202/2027-01-10T02:19:22Z, backed-up, 1, 0x6b",
    "sealed:backup/vm/202/2027-01-10T02:18:05Z, backed-up, 1, 0x6b",
    "copies:backup/vm/205/2027-01-10T02:18:09Z, vm205, 0, 0x9e",
    "plain:backup/vm/205/2027-01-10T02:18:15Z, successor, 0, 0"
  })
  void aVmIsRestoredByteForByte(String volume, String name, int offsetMib, int value)
      throws Exception {
    ReleasedNode node = unpack("node1");
    GuestModulesWiring guests = node.guests();
    VmId restored = new VmId(900);

    guests.backups.restores.restore(
        guests.backups.restores.file(VolumeId.parse(volume)),
        restored,
        new Restores.Request(Optional.empty(), false, false),
        Progress.SILENT);

    assertThat(guests.vms.runtime.store.require(restored).values()).containsEntry("name", name);
    node.assertContent(
        VolumeId.parse("shared:900/vm-900-disk-0.qcow2"), disk(offsetMib * MIB, value));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dumps:backup/vzdump-lxc-203-2027_01_10-02_19_05.tar.zst",
        "plain:backup/ct/203/2027-01-10T02:19:06Z",
        "sealed:backup/ct/203/2027-01-10T02:19:07Z"
      })
  void aContainersBackupHasItsFiles(String volume) throws Exception {
    ReleasedNode node = unpack("node1");
    ContainerBackup backup =
        ContainerBackup.of(
            node.storages(), node.guests().backups.containerRestores.file(VolumeId.parse(volume)));
    Path archive = directory.resolve("files.tar");

    backup.read(tar -> Files.copy(tar, archive), Progress.SILENT);

    assertThat(backup.config().get("hostname")).contains("sample");
    assertThat(ReleasedNode.run("tar", "-xOf", archive.toString(), "./root/kept"))
        .isEqualTo("sample\n");
  }

  @ParameterizedTest
  @CsvSource({"plain, 7", "sealed, 4", "copies, 4"})
  void aCollectionRemovesNothingAndEveryBackupIsVerified(String storage, int backups)
      throws Exception {
    Datastore store = unpack("node1").storages().datastores().open(new StorageId(storage));

    GarbageCollection.Result collected = GarbageCollection.run(store, _ -> {});
    Verification.all(store, RestoreChecks::run, _ -> {});

    assertThat(collected.removedChunks() + collected.pendingChunks()).isZero();
    assertThat(store.list()).hasSize(backups);
    for (BackupId id : store.list()) {
      assertThat(Verification.status(store, id).map(Verification.Status::state))
          .contains(Verification.State.OK);
    }
  }

  @Test
  void theReplicaIsKnownAndHasTheData() throws Exception {
    ReleasedNode node = unpack("node2");

    assertThat(node.guests().migration.replicating.replication.holding(new VmId(201)).replica())
        .isEqualTo(
            new Replica(
                Optional.of(new SyncPoint("ec502df09189893b", 1_799_547_482)),
                Optional.empty(),
                Replica.Phase.NOTHING));
    node.assertContent(VolumeId.parse("own:201/vm-201-disk-0.qcow2"), disk(0, 0x5a));
  }

  @ParameterizedTest
  @CsvSource({"node1, OWNER, STANDBY", "far1, STANDBY, OWNER"})
  void theClaimsSayWhereEachGuestRuns(
      String name, ClaimStatus.State replicated, ClaimStatus.State switchedOver) throws Exception {
    try (Tree tree = unpack(name).tree()) {
      assertThat(ClaimStore.statuses(tree))
          .extracting(
              ClaimStatus::vmid, ClaimStatus::state, ClaimStatus::identity, ClaimStatus::generation)
          .containsExactlyInAnyOrder(
              tuple(204, replicated, "5df2ba7389679b69", 1L),
              tuple(206, switchedOver, "2c7f40384190c3cc", 2L));
    }
  }

  @Test
  void theValidationAndTheIncidentKeepTheirResults() throws Exception {
    try (Tree tree = unpack("node1").tree()) {
      ValidationReport report = ValidationFiles.report(tree).read();
      List<Incident> incidents =
          new JsonFile<>(tree, "priv/health/incidents.json", Incidents.class, Incidents.NONE)
              .read()
              .confirmed();

      assertThat(report.time()).isEqualTo(1_799_547_567);
      assertThat(report.results())
          .hasSize(22)
          .filteredOn(result -> result.outcome().name().equals("PASSED"))
          .hasSize(17);
      assertThat(incidents)
          .flatExtracting(Incident::nodes)
          .extracting(Incident.LostNode::name)
          .containsExactly("node1");
    }
  }

  @Test
  void theJournalRecordsOfAMigrationAreRead() throws Exception {
    new ReleasedNode(V0_4_0, new NodeName("node1"), directory)
        .untar("operations.tar.gz", directory);

    for (String phase : List.of("locked", "handing-over", "arrived")) {
      assertThat(record(DepartureRecords.VM, phase).allocated())
          .containsExactly("own:104/vm-104-disk-0.qcow2");
    }
    for (String phase : List.of("receiving", "complete")) {
      assertThat(record(MigrationDiskRecords.TARGET_DISKS, phase).allocated())
          .containsExactly("own:104/vm-104-arriving-scsi0-db9cad08.qcow2");
    }
  }

  private Operation record(OperationKind kind, String phase) throws Exception {
    Path root = directory.resolve(kind.name() + "." + phase);
    try (Journal journal =
        Journal.ofNode(root.resolve("var/lib/quorate"), root.resolve("run"), (_, _) -> {})) {
      List<Operation> found = journal.list(kind);
      assertThat(found).extracting(Operation::phase).containsExactly(phase);
      return found.getFirst();
    }
  }
}
