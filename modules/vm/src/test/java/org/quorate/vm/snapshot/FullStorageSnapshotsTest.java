package org.quorate.vm.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.blocks.FailingTargets;
import org.quorate.guest.StartOptions;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;
import org.quorate.vm.StoppedGuests;

/** Deleting a snapshot from a qcow2 image needs space, so the saved memory is freed first. */
@Tag(Suite.STORAGE)
class FullStorageSnapshotsTest {
  private static final VmId VM = new VmId(900_147);
  private static final int MIB = 1 << 20;

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private FailingTargets targets;
  private StoppedGuests node;
  private Snapshots snapshots;
  private Path store;

  @BeforeEach
  void aRunningGuestWithEightMibOfDataInItsMemory() throws Exception {
    targets = new FailingTargets(dir);
    store = targets.tmpfs(dir.resolve("store"), 32);
    byte[] data = new byte[8 * MIB];
    new Random(1).nextBytes(data);
    Path memory = Files.write(dir.resolve("memory"), data);
    node = new StoppedGuests(dir);
    node.create(
        VM,
        Map.of(
            "memory",
            "32",
            "scsi0",
            "store:0.01,format=qcow2,cache=writeback",
            "args",
            "-device loader,file=" + memory + ",addr=0x800000,force-raw=on"));
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    snapshots = node.guests.snapshots();
    snapshots.take(VM, "earlier", "", Progress.SILENT);
  }

  @AfterEach
  void stop() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
    targets.release();
  }

  private long freeBytes() throws IOException {
    return Files.getFileStore(store).getUsableSpace();
  }

  private void leaveFree(int bytes) throws IOException {
    Files.write(store.resolve("fill"), new byte[(int) freeBytes() - bytes]);
  }

  private void assertOnlyTheEarlierSnapshotRemains() throws Exception {
    assertThat(freeBytes()).isGreaterThan(3L * MIB);
    assertThat(node.guests.config(VM).snapshots()).containsExactly("earlier");
    assertThat(node.guests.config(VM).get("lock")).isEmpty();
    assertThat(node.guests.driver().running(VM)).isTrue();
    assertThat(node.runtime().journal.pending()).isEmpty();
    snapshots.take(VM, "big", "", Progress.SILENT);
  }

  @Test
  void aSnapshotWhoseMemoryDoesNotFitGivesTheSpaceBack() throws Exception {
    leaveFree(4 * MIB);

    assertThatThrownBy(() -> snapshots.take(VM, "big", "", true, Progress.SILENT))
        .isInstanceOf(IOException.class);

    assertOnlyTheEarlierSnapshotRemains();
  }

  @Test
  void aSnapshotWithMemoryIsDeletedFromAFullStorage() throws Exception {
    snapshots.take(VM, "big", "", true, Progress.SILENT);
    leaveFree(0);

    snapshots.delete(VM, "big", false, Progress.SILENT);

    assertOnlyTheEarlierSnapshotRemains();
  }
}
