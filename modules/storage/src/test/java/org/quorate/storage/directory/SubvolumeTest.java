package org.quorate.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.testing.Suite;

/** Proxmox VE's layout on a real btrfs, in a file of the test's own. */
@Tag(Suite.STORAGE)
class SubvolumeTest {
  private static final VmId VM = new VmId(100);
  private static final DiskSize SIZE = DiskSize.parse("4M");

  @TempDir Path dir;
  private Path mounted;
  private Storage storage;

  private static void run(String... argv) throws IOException {
    String said = ProgramRunner.REAL.run(List.of(argv));
  }

  @BeforeEach
  void aFileSystem() throws Exception {
    Assumptions.assumeTrue(
        Files.exists(Path.of("/sbin/mkfs.btrfs")) && Files.isWritable(Path.of("/dev/loop-control")),
        "btrfs-progs or loop devices are missing");
    Path image = dir.resolve("btrfs.img");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(256 << 20);
    }
    run("/sbin/mkfs.btrfs", "-q", image.toString());
    mounted = Files.createDirectory(dir.resolve("mounted"));
    run("mount", "-o", "loop", image.toString(), mounted.toString());
    storage =
        new DirectoryStorage(
            StorageConfig.parse("btrfs: store\n\tpath " + mounted + "\n\tcontent images\n")
                .storage(new StorageId("store"))
                .orElseThrow());
  }

  @AfterEach
  void nothingStaysMounted() throws Exception {
    if (storage != null) {
      run("umount", mounted.toString());
    }
  }

  private void write(VolumeId disk, int what) throws IOException {
    Files.write(storage.path(disk), new byte[] {(byte) what}, StandardOpenOption.WRITE);
  }

  private int read(VolumeId disk) throws IOException {
    try (var in = Files.newInputStream(storage.path(disk))) {
      return in.read();
    }
  }

  @Test
  void disksAreSubvolumesAndSoAreTheirSnapshots() throws Exception {
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    assertThat(disk).hasToString("store:100/vm-100-disk-0.raw");
    assertThat(storage.path(disk)).isEqualTo(mounted.resolve("images/100/vm-100-disk-0/disk.raw"));
    assertThatThrownBy(() -> storage.create(VM, "vm-100-disk-0", DiskFormat.RAW, SIZE))
        .isInstanceOf(FileAlreadyExistsException.class);
    write(disk, 1);
    VolumeSnapshots snapshots = storage.snapshots(disk).orElseThrow();
    snapshots.take("first");
    assertThat(mounted.resolve("images/100/vm-100-disk-0@first/disk.raw")).exists();
    assertThatThrownBy(() -> snapshots.take("first")).hasMessageContaining("use another name");
    write(disk, 2);
    snapshots.take("second");
    snapshots.rollback("first");
    assertThat(read(disk)).isEqualTo(1);
    snapshots.rollback("second");
    assertThat(read(disk)).isEqualTo(2);
    snapshots.delete("second");
    assertThat(snapshots.has("second")).isFalse();
    assertThat(storage.list()).extracting(Volume::id).containsExactly(disk);
    storage.free(disk);
    assertThat(mounted.resolve("images")).isEmptyDirectory();
  }

  @Test
  void clonesAndNewOwnersKeepTheLayout() throws Exception {
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    write(disk, 1);
    Volume base = storage.toBase(disk);
    VolumeId clone = storage.link(base.id(), new VmId(101)).id();
    write(clone, 2);
    assertThat(read(base.id())).isEqualTo(1);
    VolumeId given = storage.give(clone, new VmId(102)).id();
    assertThat(storage.path(given)).isEqualTo(mounted.resolve("images/102/vm-102-disk-0/disk.raw"));
    assertThat(read(given)).isEqualTo(2);
    assertThat(storage.toDisk(base.id()).id()).isEqualTo(disk);
  }

  /** Earlier releases created them as plain files. */
  @Test
  void olderDisksStayWhereTheyAre() throws Exception {
    Path old = Files.createDirectories(mounted.resolve("images/100")).resolve("vm-100-disk-0.raw");
    Files.write(old, new byte[4096]);
    VolumeId disk = VolumeId.parse("store:100/vm-100-disk-0.raw");
    assertThat(storage.path(disk)).isEqualTo(old);
    assertThat(storage.allocate(VM, DiskFormat.RAW, SIZE).id().name()).contains("disk-1");
    storage.snapshots(disk).orElseThrow().take("first");
    assertThat(storage.list()).hasSize(2);
  }
}
