package org.quorate.vm.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.blocks.TestedPool;
import org.quorate.guest.BackupLog;
import org.quorate.guest.StartOptions;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;
import org.quorate.vm.StoppedGuests;

/** A guest's memory on a real Ceph pool, whose images have no path on the host. */
@Tag(Suite.RBD)
class MemoryOnRbdTest {
  private static final VmId VM = new VmId(900_141);

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  @Test
  void aGuestGoesOnFromASnapshotWithMemory() throws Exception {
    StoppedGuests node = new StoppedGuests(dir);
    String ceph = System.getProperty("quorate.test.ceph");
    TestedPool.create(ceph, "memory");
    Files.copy(Path.of(ceph), dir.resolve("pve/ceph.conf"));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "rbd: ceph\n\tpool memory\n\tcontent images\n",
        StandardOpenOption.APPEND);
    node.create(VM, Map.of("memory", "16", "scsi0", "ceph:0.004"));
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    BackupLog log = new BackupLog();
    try {
      node.guests.snapshots().take(VM, "awake", "", true, log);
      node.guests.snapshots().rollback(VM, "awake", log);
      assertThat(Hibernation.of(node.guests.config(VM))).isPresent();

      node.guests.driver().start(VM, StartOptions.DEFAULT, log);

      assertThat(node.guests.machines().monitor(VM, "info status")).contains("running");
      assertThat(node.guests.machines().monitor(VM, "info migrate")).contains("completed");
      assertThat(Hibernation.of(node.guests.config(VM))).isEqualTo(Optional.empty());
      assertThat(log.warnings).isEmpty();
      assertThat(dir.resolve("run")).isDirectoryNotContaining("glob:**.fuse");
    } finally {
      node.guests.driver().stop(VM, true, Progress.SILENT);
    }
  }
}
