package org.quorate.blocks.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

class IdleDisksTest {
  private static final VmId VM = new VmId(100);
  private static final VolumeId DISK = VolumeId.parse("store:100/vm-100-disk-0.raw");

  @TempDir Path dir;
  private Storages storages;
  private IdleDisks idle;

  private void track() throws IOException {
    String config = "dir: store\n\tpath " + dir.resolve("store") + "\n\tcontent images\n";
    storages =
        new Storages(Files.writeString(dir.resolve("storage.cfg"), config), new NodeName("node1"));
    idle = new IdleDisks(storages, dir.resolve("state"));
  }

  /** Whether a sync would skip the disk. */
  private boolean isUnchanged(int point) throws IOException {
    String generation = storages.changeTracking().read(VM).generation("guest", "scsi0");
    Set<String> earlier = Set.of("%016x".formatted(point - 1));
    String identity = BackupSeries.identity(generation, "scsi0");
    return !idle.note(VM, DISK, identity, earlier, "%016x".formatted(point)).isEmpty();
  }

  @Test
  void anUntouchedDiskIsComparedOnceAfterAResetOfItsTracking() throws IOException {
    Path images = Files.createDirectories(dir.resolve("store/images/100"));
    Files.write(images.resolve("vm-100-disk-0.raw"), new byte[512]);
    track();
    assertThat(isUnchanged(1)).isFalse();
    assertThat(isUnchanged(2)).isTrue();

    storages.changeTracking().reset(VM);

    assertThat(isUnchanged(3)).isFalse();
    assertThat(isUnchanged(4)).isTrue();
  }

  @Test
  void aDeviceIsNeverTakenForUnchanged() throws IOException {
    Path images = Files.createDirectories(dir.resolve("store/images/100"));
    Files.createSymbolicLink(images.resolve("vm-100-disk-0.raw"), Path.of("/dev/null"));
    track();
    assertThat(isUnchanged(1)).isFalse();
    assertThat(isUnchanged(2)).isFalse();
  }
}
