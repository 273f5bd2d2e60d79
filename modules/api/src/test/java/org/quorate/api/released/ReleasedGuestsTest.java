package org.quorate.api.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.StartOptions;
import org.quorate.guest.backup.Restores;
import org.quorate.guest.replication.Replica;
import org.quorate.guest.replication.SyncBase;
import org.quorate.guest.replication.SyncPoint;
import org.quorate.guest.replication.files.StoppedDiskTracker;
import org.quorate.guest.replication.nodes.ReplicaDisk;
import org.quorate.guest.replication.nodes.ReplicaInventory;
import org.quorate.guest.vm.Guests;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.replication.ReplicaLookup;
import org.quorate.model.replication.ReplicaState;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.VolumeId;

/** The disks, snapshot, backup and replica that release 0484172b wrote remain usable. */
class ReleasedGuestsTest {
  private static final int KIB = 1024;
  private static final int MIB = 1024 * KIB;
  private static final int DISK_BYTES = 5 * MIB;

  /** Runs on node1 and is replicated to node2. */
  private static final VmId REPLICATED = new VmId(201);

  private static final VolumeId REPLICATED_DISK = VolumeId.parse("own:201/vm-201-disk-0.qcow2");
  private static final byte[] REPLICATED_CONTENT = disk(0, 0x5a);
  private static final SyncPoint RECOVERY_POINT = new SyncPoint("3c48b02fe27078ef", 1_798_250_965);

  /** Has a snapshot and a backup. */
  private static final VmId SAVED = new VmId(202);

  private static final byte[] SAVED_CONTENT = disk(MIB, 0x6b);

  @TempDir private Path directory;

  /** A disk of zeros, except for 64 KiB of {@code value}. */
  private static byte[] disk(int offset, int value) {
    byte[] content = new byte[DISK_BYTES];
    Arrays.fill(content, offset, offset + 64 * KIB, (byte) value);
    return content;
  }

  @Test
  void theBackupIsRestoredByteForByte() throws Exception {
    ReleasedNode node = ReleasedNode.unpack("node1", directory);
    Guests guests = node.guests();
    VmId restored = new VmId(900);
    Path archive =
        guests
            .restores()
            .file(VolumeId.parse("dumps:backup/vzdump-qemu-202-2026_12_26-02_09_19.tar"));

    guests
        .restores()
        .restore(
            archive,
            restored,
            new Restores.Request(Optional.empty(), false, false),
            Progress.SILENT);

    assertThat(guests.config(restored).values())
        .containsEntry("name", "snap")
        .containsEntry("memory", "32")
        .containsEntry("smbios1", "uuid=12adc080-82d1-46d7-a185-50c0c7ad0612")
        .containsEntry("scsi0", "shared:900/vm-900-disk-0.qcow2,size=5M")
        .doesNotContainKey("lock");
    assertContent(node, VolumeId.parse("shared:900/vm-900-disk-0.qcow2"), SAVED_CONTENT);
  }

  @Test
  void theDiskIsRolledBackToItsSnapshot() throws Exception {
    ReleasedNode node = ReleasedNode.unpack("node1", directory);
    Guests guests = node.guests();
    VolumeId disk = VolumeId.parse("shared:202/vm-202-disk-0.qcow2");
    assertContent(node, disk, SAVED_CONTENT);
    ReleasedNode.run(
        "qemu-io", "-c", "write -P 0x11 1M 64k", node.storages().path(disk).toString());
    assertContent(node, disk, disk(MIB, 0x11));

    guests.snapshots().rollback(SAVED, "first", Progress.SILENT);

    assertContent(node, disk, SAVED_CONTENT);
    assertThat(guests.config(SAVED).values())
        .containsEntry("parent", "first")
        .containsEntry("scsi0", disk + ",size=5M")
        .doesNotContainKey("lock");
  }

  @Test
  void theReplicaRecordIsRead() throws Exception {
    ReleasedNode source = ReleasedNode.unpack("node1", directory.resolve("1"));
    ReleasedNode target = ReleasedNode.unpack("node2", directory.resolve("2"));

    ReplicaInventory record = target.guests().replication().holding(REPLICATED);

    assertThat(record)
        .isEqualTo(
            new ReplicaInventory(
                0,
                new Replica(Optional.of(RECOVERY_POINT), Optional.empty(), Replica.Phase.NOTHING),
                List.of(
                    new ReplicaDisk(
                        REPLICATED_DISK, DiskFormat.QCOW2, DISK_BYTES, SyncBase.NOTHING)),
                List.of()));
    ReplicaLookup lookup = source.guests().replication().catalogs().lookup();
    assertThat(lookup.of(REPLICATED, new NodeName("node1")).orElseThrow().replicas().values())
        .containsExactly(
            new ReplicaState(new NodeName("node2"), RECOVERY_POINT.seconds(), 0, List.of()));
    assertContent(source, REPLICATED_DISK, REPLICATED_CONTENT);
  }

  @Test
  void theGuestFailsOverToItsReplica() throws Exception {
    ReleasedNode node = ReleasedNode.unpack("node2", directory);
    Guests guests = node.guests();
    Path nodes = node.etcPve().resolve("nodes");
    Files.move(
        nodes.resolve("node1/qemu-server/201.conf"),
        Files.createDirectories(nodes.resolve("node2/qemu-server")).resolve("201.conf"));

    try {
      guests.driver().start(REPLICATED, StartOptions.DEFAULT, Progress.SILENT);
      assertThat(guests.driver().running(REPLICATED)).isTrue();
    } finally {
      guests.driver().stop(REPLICATED, false, Progress.SILENT);
    }

    assertThat(guests.replication().holding(REPLICATED)).isEqualTo(ReplicaInventory.NONE);
    assertContent(node, REPLICATED_DISK, REPLICATED_CONTENT);
  }

  /** The sample has only the record of this disk: its size and its modification time. */
  @Test
  void anUnchangedRawDiskIsRecognized() throws Exception {
    ReleasedNode node = ReleasedNode.unpack("node1", directory);
    StoppedDiskTracker records = new StoppedDiskTracker(node.state().resolve("replicas"));
    VmId guest = new VmId(301);
    SyncPoint point = new SyncPoint("f758bbe060767346", 1_798_251_030);
    VolumeId volume = VolumeId.parse("both:301/vm-301-disk-0.raw");
    Path disk = directory.resolve("disk.raw");
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.setLength(11 * MIB);
    }
    Instant modified = Instant.ofEpochSecond(1_798_251_030, 543_672_175);

    Files.setLastModifiedTime(disk, FileTime.from(modified));
    assertThat(records.isSame(guest, point, volume, disk)).isTrue();

    Files.setLastModifiedTime(disk, FileTime.from(modified.plusSeconds(1)));
    assertThat(records.isSame(guest, point, volume, disk)).isFalse();
  }

  private static void assertContent(ReleasedNode node, VolumeId disk, byte[] expected)
      throws Exception {
    assertThat(Arrays.mismatch(node.content(node.storages().path(disk)), expected))
        .as("offset of the first wrong byte of %s", disk)
        .isEqualTo(-1);
  }
}
