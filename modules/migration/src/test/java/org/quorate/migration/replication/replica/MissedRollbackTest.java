package org.quorate.migration.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.Replica.Phase;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.files.ReplicaRecords;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeRemoval;
import org.quorate.vm.files.VmConfigStore;

/** A rollback that an unavailable storage missed stays due, on every type of storage. */
class MissedRollbackTest {
  private static final VmId VM = VmId.parse("100");
  private static final NodeName NODE = new NodeName("node2");
  private static final Optional<SyncPoint> WHOLE =
      Optional.of(new SyncPoint("0123456789abcdef", 1));
  private static final Optional<SyncPoint> NEXT = Optional.of(new SyncPoint("89abcdef01234567", 2));
  private static final String FILE = "own:100/vm-100-disk-0.raw RAW";

  @TempDir private Path dir;
  private ReplicaRecords records;
  private LocalReplicas replicas;

  @BeforeEach
  void node() throws Exception {
    Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server"));
    GuestSettings settings = GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run"));
    records = new ReplicaRecords(settings.replicas());
    replicas =
        new LocalReplicas(
            settings,
            new VmConfigStore(settings.nodes(), NODE),
            new Storages(dir.resolve("pve/storage.cfg"), NODE));
    storages("\tdisable 1\n");
  }

  private void storages(String option) throws Exception {
    String sections =
        "zfspool: zfs\n\tpool tank\n\tdisable 1\n\n"
            + "lvmthin: thin\n\tvgname pve\n\tthinpool data\n\tdisable 1\n\n"
            + "dir: own\n\tpath %s\n\tcontent images\n%s".formatted(dir.resolve("own"), option);
    Files.writeString(dir.resolve("pve/storage.cfg"), sections);
  }

  private List<ReplicaDisk> interrupted(String volume, SyncBase basis) throws Exception {
    List<ReplicaDisk> disks = List.of(ReplicaDisk.parse(volume + " 4096 " + basis.name()));
    records.write(
        VM, new ReplicaInventory(0, new Replica(WHOLE, NEXT, Phase.WRITING), disks, disks));
    return disks;
  }

  private void restart() throws Exception {
    var unused = replicas.recover(LocalReplicas.KIND.of(VM.toString()), Progress.SILENT);
  }

  @ParameterizedTest
  @CsvSource({
    "zfs:vm-100-disk-0 RAW, REPLICA",
    "zfs:subvol-100-disk-0 SUBVOL, REPLICA",
    "thin:vm-100-disk-0 RAW, REST",
    "removed:vm-100-disk-0 RAW, REPLICA",
    FILE + ", REPLICA"
  })
  void theRecordListsTheDiskUntilItIsRolledBack(String volume, SyncBase basis) throws Exception {
    List<ReplicaDisk> disks = interrupted(volume, basis);

    restart();

    assertThat(replicas.holding(VM).arriving()).isEqualTo(disks);
    assertThat(replicas.detect()).hasSize(1);
  }

  @Test
  void theRollbackFollowsWhenTheStorageIsBack() throws Exception {
    List<ReplicaDisk> disks = interrupted(FILE, SyncBase.REPLICA);
    Path images = Files.createDirectories(dir.resolve("own/images/100"));
    Path changes = Files.createFile(images.resolve(".vm-100-disk-0.raw.changes"));
    restart();

    storages("");
    restart();

    assertThat(changes).doesNotExist();
    assertThat(records.read(VM)).isEqualTo(atRest(disks));
  }

  @Test
  void aTakeoverRollsBackFirst() throws Exception {
    var unused = interrupted(FILE, SyncBase.REPLICA);
    Path images = Files.createDirectories(dir.resolve("own/images/100"));
    Path disk = Files.write(images.resolve("vm-100-disk-0.raw"), new byte[4096]);
    Path changes = Files.createFile(images.resolve(".vm-100-disk-0.raw.changes"));
    restart();
    Files.writeString(
        dir.resolve("pve/nodes/node2/qemu-server/100.conf"), "scsi0: own:100/vm-100-disk-0.raw\n");

    storages("");
    replicas.takeOver(VM);

    assertThat(changes).doesNotExist();
    assertThat(disk).exists();
    assertThat(replicas.has(VM)).isFalse();
  }

  @Test
  void theNextSyncCannotDeclareATornDiskUnchanged() throws Exception {
    List<ReplicaDisk> disks = interrupted("zfs:vm-100-disk-0 RAW", SyncBase.REPLICA);
    Path guests = Files.createDirectories(dir.resolve("pve/nodes/node1/qemu-server"));
    Files.writeString(guests.resolve("100.conf"), "scsi0: zfs:vm-100-disk-0\n");
    List<ReplicaDisk> same = List.of(ReplicaDisk.parse("zfs:vm-100-disk-0 RAW 4096 SAME"));
    SyncRequest next =
        new SyncRequest(VM, new NodeName("node1"), 0, new SyncPoint("fedcba9876543210", 3), same);

    assertThatThrownBy(() -> replicas.open(next, "127.0.0.1"))
        .hasMessageContaining("storage 'zfs' is disabled");

    assertThat(records.read(VM).arriving()).isEqualTo(disks);
  }

  @Test
  void aFullCopyHasNotTouchedTheReplica() throws Exception {
    List<ReplicaDisk> disks = interrupted("zfs:vm-100-disk-0 RAW", SyncBase.NOTHING);

    restart();

    assertThat(replicas.holding(VM)).isEqualTo(atRest(disks));
  }

  private static ReplicaInventory atRest(List<ReplicaDisk> disks) {
    return new ReplicaInventory(
        0, new Replica(WHOLE, Optional.empty(), Phase.NOTHING), disks, List.of());
  }

  @Test
  void aReplicaWhoseSourceDiedDuringASyncIsFreedByForce() throws Exception {
    storages("");
    VolumeId volume = interrupted(FILE, SyncBase.REPLICA).getFirst().volume();
    Path images = Files.createDirectories(dir.resolve("own/images/100"));
    Path disk = Files.write(images.resolve("vm-100-disk-0.raw"), new byte[4096]);
    Path changes = Files.createFile(images.resolve(".vm-100-disk-0.raw.changes"));
    Path guests = Files.createDirectories(dir.resolve("pve/nodes/node1/qemu-server"));
    Files.writeString(guests.resolve("100.conf"), "memory: 64\n");
    Storages storages = new Storages(dir.resolve("pve/storage.cfg"), NODE);
    storages.reservations().include(new ArrivingReplicas(replicas));
    VolumeRemoval removal = new VolumeRemoval(storages, _ -> Optional.empty());
    String members = "{\"nodelist\": {\"node1\": {\"online\": %d}}}";

    Files.writeString(dir.resolve("pve/.members"), members.formatted(1));
    assertThatThrownBy(() -> removal.check(volume, true)).hasMessageContaining("a sync");
    Files.writeString(dir.resolve("pve/.members"), members.formatted(0));
    assertThatThrownBy(() -> removal.check(volume, false)).hasMessageContaining("a sync");
    removal.check(volume, true);
    removal.remove(volume, Progress.SILENT);

    assertThat(disk).doesNotExist();
    assertThat(changes).doesNotExist();
    assertThatThrownBy(() -> replicas.complete(VM, NEXT.orElseThrow()))
        .hasMessageContaining("lost the data");
    assertThat(replicas.holding(VM).disks()).isEmpty();
  }
}
