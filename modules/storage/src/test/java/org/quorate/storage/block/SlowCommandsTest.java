package org.quorate.storage.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.ceph.CephClient;

/** Commands that take long, or whose effect comes late. */
class SlowCommandsTest {
  private static final VmId VM = new VmId(100);
  private static final DiskSize SIZE = DiskSize.parse("4M");
  private static final String ZFS = "zfspool: store\n\tpool rpool/data\n";
  private static final String GROWS_WITH_THE_DISK =
      "(rbd (rm|resize|snap (rm|rollback|purge))|zfs (destroy|rollback)|lvremove|blkdiscard) .*";
  private static final BlockStorage.Exclusion ALONE =
      new BlockStorage.Exclusion() {
        @Override
        public <T> T alone(Work<T> work) throws IOException {
          return work.run();
        }
      };

  private static StorageDefinition definition(String text) {
    return StorageConfig.parse(text).storage(new StorageId("store")).orElseThrow();
  }

  /** A host whose disks are so large that such a command outlasts any limit. */
  private static ProgramRunner withHugeDisks(ProgramRunner host) {
    return new ProgramRunner() {
      @Override
      public String run(List<String> argv) throws IOException {
        if (String.join(" ", argv).matches(GROWS_WITH_THE_DISK)) {
          throw new IOException(argv + " timed out after 120 s");
        }
        return host.run(argv);
      }

      @Override
      public String runToEnd(List<String> argv) throws IOException {
        return host.run(argv);
      }
    };
  }

  private static void lifeOfADisk(Storage storage) throws Exception {
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    storage.grow(disk, DiskSize.parse("8M"), false);
    for (VolumeSnapshots snapshots : storage.snapshots(disk).stream().toList()) {
      snapshots.take("first");
      snapshots.take("second");
      snapshots.rollback("second");
      snapshots.delete("second");
    }
    storage.free(storage.give(disk, new VmId(101)).id());
    assertThat(storage.list()).isEmpty();
  }

  @Test
  void nothingThatGrowsWithTheDiskHasATimeLimit() throws Exception {
    for (String text :
        List.of(
            ZFS,
            "lvm: store\n\tvgname node1\n\tsaferemove 1\n",
            "lvmthin: store\n\tvgname node1\n\tthinpool data\n")) {
      lifeOfADisk(BlockStorage.of(definition(text), withHugeDisks(new SimulatedHost()), ALONE));
    }
    lifeOfADisk(
        BlockStorage.of(
            definition("rbd: store\n\tpool vms\n"),
            new CephClient(Path.of("ceph.conf"), "admin"),
            withHugeDisks(new SimulatedCeph()),
            ALONE));
  }

  @Test
  void zfsCommandsAreRepeatedWhileUdevHasTheVolumeOpen() throws Exception {
    SimulatedHost host = new SimulatedHost();
    Set<List<String>> refused = new HashSet<>();
    ProgramRunner busyOnce =
        argv -> {
          if (argv.get(1).matches("destroy|rollback|rename") && refused.add(argv)) {
            throw new IOException("zfs failed: cannot " + argv.get(1) + ": dataset is busy");
          }
          return host.run(argv);
        };
    lifeOfADisk(BlockStorage.of(definition(ZFS), busyOnce, ALONE));
    assertThat(refused).hasSize(4);
  }

  @Test
  void aZfsVolumeWhoseDeviceNeverAppearsIsNotLeftBehind() throws Exception {
    SimulatedHost host = new SimulatedHost();
    List<String> waits = new ArrayList<>();
    ProgramRunner withoutUdev =
        argv -> {
          if (argv.get(1).equals("wait")) {
            waits.add(argv.getLast());
            throw new IOException("udevadm failed: Timed out");
          }
          return host.run(argv);
        };
    Storage storage = BlockStorage.of(definition(ZFS), withoutUdev, ALONE);
    assertThatThrownBy(() -> storage.allocate(VM, DiskFormat.RAW, SIZE))
        .hasMessageContaining("did not appear");
    assertThat(waits).containsExactly("/dev/zvol/rpool/data/vm-100-disk-0");
    assertThat(host.devices()).isEmpty();
  }
}
