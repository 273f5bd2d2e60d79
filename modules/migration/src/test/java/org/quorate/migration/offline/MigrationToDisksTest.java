package org.quorate.migration.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.moving.records.MigrationDiskRecords.Disk;
import org.quorate.guest.moving.records.MigrationDiskRecords.Move;
import org.quorate.guest.moving.records.MigrationDiskRecords.Side;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.files.ReplicaRecords;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeRemoval;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.volume.ConfiguredDisks;

/** A guest whose configuration reached a node without its local disks can migrate back to them. */
class MigrationToDisksTest extends TwoNodes {
  private static final VmId LOST = new VmId(306);

  private Path file(NodeName node) {
    return dir.resolve("pve/nodes/" + node + "/qemu-server/306.conf");
  }

  @BeforeEach
  void aGuestOnNode2WithItsDisksOnNode1() throws Exception {
    source
        .creation()
        .create(
            LOST,
            Map.of(
                "memory",
                "16",
                "virtio0",
                "own:0.001,format=qcow2",
                "virtio1",
                "own:0.001",
                "ide2",
                "own:cloudinit"),
            progress);
    source
        .changes()
        .set(
            LOST,
            new ConfigChange(
                Map.of(), List.of("virtio1"), List.of(), Optional.empty(), false, false),
            progress);
    Files.move(file(NODE1), file(NODE2));
    assertThatThrownBy(() -> destination.driver().start(LOST, StartOptions.DEFAULT, progress))
        .hasMessageContaining("vm-306-disk");
    way.set(new Direct(source));
  }

  private void assertStartsOnNode1() throws Exception {
    source.driver().start(LOST, StartOptions.DEFAULT, progress);
    source.driver().stop(LOST, false, progress);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itMovesWithoutACopy(boolean byHand) throws Exception {
    if (byHand) {
      destination.offlineMigration().migrate(LOST, NODE1, TERMS, false, progress);
    } else {
      destination.offlineMigration().handOver(LOST, NODE1, false, progress);
    }
    assertThat(log).anyMatch(line -> line.contains("exists only on target node 'node1'"));
    assertThat(destination.driver().volumes(LOST)).isEmpty();
    assertStartsOnNode1();
  }

  @Test
  void itsSnapshotsAndAStorageOfThatNodeOnlyDoNotStopIt() throws Exception {
    String config = Files.readString(file(NODE2));
    Files.writeString(file(NODE2), config + "\n[before]\n" + config);
    Path cfg = dir.resolve("pve/node2.cfg");
    Files.writeString(
        cfg, Files.readString(cfg).replace("dir: own\n", "dir: own\n\tnodes node1\n"));
    destination.offlineMigration().migrate(LOST, NODE1, TERMS, false, progress);
    assertThat(source.config(LOST).snapshots()).containsExactly("before");
  }

  @Test
  void aDiskThatWasAddedMeanwhileIsCopied() throws Exception {
    destination.changes().set(LOST, ConfigChange.set(Map.of("virtio2", "other:0.001")), progress);
    destination.offlineMigration().migrate(LOST, NODE1, TERMS, false, progress);
    assertThat(log).anyMatch(line -> line.startsWith("virtio2: copying"));
    assertStartsOnNode1();
  }

  @Test
  void aThirdNodeIsRefused() throws Exception {
    way.set(new Direct(guests(NODE3)));
    assertThatThrownBy(
            () -> destination.offlineMigration().migrate(LOST, NODE3, TERMS, false, progress))
        .hasMessageContaining("disk virtio0")
        .hasMessageContaining("is not on node 'node2', nor on node 'node3'");
    assertThat(file(NODE2)).exists();
  }

  private VolumeId disk() throws Exception {
    return ConfiguredDisks.volume(destination.config(LOST), "virtio0");
  }

  private GuestSettings node1() {
    return TestedQemu.settings(NODE1, dir.resolve("pve"), dir.resolve("run1"), TestedQemu.BINARY);
  }

  private void assertRefused(String why) {
    assertThatThrownBy(
            () -> destination.offlineMigration().migrate(LOST, NODE1, TERMS, false, progress))
        .isInstanceOf(Refused.class)
        .hasMessageContaining(why);
    assertThat(file(NODE2)).exists();
  }

  @Test
  void theTaskSaysWhatIsTaken() throws Exception {
    Files.setLastModifiedTime(
        dir.resolve("own-node1/images").resolve(disk().name()),
        FileTime.from(Instant.parse("2020-01-02T03:04:05Z")));
    destination.offlineMigration().migrate(LOST, NODE1, TERMS, false, progress);
    assertThat(log)
        .anyMatch(line -> line.matches("virtio0: 'own:306/.*last change 2020-01-02T03:04:05Z.*"));
  }

  @Test
  void aVolumeOfAnotherSizeIsRefused() throws Exception {
    Files.writeString(file(NODE2), Files.readString(file(NODE2)).replace("size=2M", "size=3M"));
    assertRefused("has size 2M instead of 3M");
  }

  @Test
  void aReplicaIsRefused() throws Exception {
    Files.writeString(
        Files.createDirectories(node1().replicas()).resolve("306"),
        "job 0\nwhole 0123456789abcdef 1766520000\ndisk " + disk() + " QCOW2 2097152 NOTHING\n");
    assertRefused("is a replica");
  }

  @Test
  void aConflictCopyIsRefused() throws Exception {
    String name = disk().name();
    String conflict = name.replace("-disk", "-conflict-20200102-030405-disk");
    Path images = dir.resolve("own-node1/images");
    Files.move(images.resolve(name), images.resolve(conflict));
    Files.writeString(file(NODE2), Files.readString(file(NODE2)).replace(name, conflict));
    assertRefused("is a conflict copy");
  }

  @Test
  void aLeftoverOfAMigrationIsRefused() throws Exception {
    Disk left = Disk.parse("virtio0 " + disk() + " " + disk());
    new MigrationDiskRecords(node1().openJournal())
        .write(Side.LEAVING, LOST, new Move(NODE2, MigrationId.of(1), List.of(left)));
    assertRefused("is an orphaned volume from a migration");
  }

  @Test
  void aVolumeThatTheGuestNeverHadIsRefused() throws Exception {
    Path disk = dir.resolve("own-node1/images").resolve(disk().name());
    Files.copy(
        disk,
        Files.createDirectories(dir.resolve("own-node3/images/306")).resolve(disk.getFileName()));
    way.set(new Direct(guests(NODE3)));

    assertThatThrownBy(
            () -> destination.offlineMigration().migrate(LOST, NODE3, TERMS, false, progress))
        .hasMessageContaining("may hold old data");
    assertThat(file(NODE2)).exists();
  }

  @Test
  void aVolumeThatIsOlderThanALostOneIsRefused() throws Exception {
    Path here = dir.resolve("own-node2/images").resolve(disk().name());
    Files.createDirectories(here.getParent());
    Files.copy(dir.resolve("own-node1/images").resolve(disk().name()), here);
    destination.driver().start(LOST, StartOptions.DEFAULT, progress);
    destination.driver().stop(LOST, false, progress);
    Files.delete(here);

    assertRefused("may hold old data");
  }

  @Test
  void aReplicaCannotBeFreedWhileASyncWritesIt() throws Exception {
    ReplicaDisk sent = ReplicaDisk.parse(disk() + " QCOW2 2097152 NOTHING");
    Replica writing =
        Replica.NONE.step(Replica.Input.OPEN, Optional.of(new SyncPoint("0123456789abcdef", 1)));
    new ReplicaRecords(node1().replicas())
        .write(LOST, new ReplicaInventory(0, writing, List.of(), List.of(sent)));
    VolumeRemoval removal = new VolumeRemoval(source.runtime.storages, _ -> Optional.empty());

    assertThatThrownBy(() -> removal.check(disk(), true)).hasMessageContaining("in use by a sync");
  }

  @Test
  void theHaManagerIsRefused() {
    assertThatThrownBy(
            () -> destination.offlineMigration().handOverForHa(LOST, NODE1, false, progress))
        .hasMessageContaining("ha-manager set vm:306 --state ignored");
    assertThat(file(NODE2)).exists();
  }
}
