package org.quorate.storage.usage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.storage.VolumeId;

class UnfinishedVolumesTest {
  private static final VolumeId DISK = VolumeId.parse("nas:100/vm-100-disk-0.raw");

  @TempDir Path nodes;

  private void check(VolumeId volume) throws IOException {
    UnfinishedVolumes.requireComplete(nodes, volume, volume::equals);
  }

  @Test
  void theOwnerIsFoundOnAnyNodeAndPastStrayFiles() throws IOException {
    Files.createFile(nodes.resolve("a-file"));
    Files.createFile(Files.createDirectory(nodes.resolve("node1")).resolve("qemu-server"));
    check(DISK);
    Files.writeString(
        Files.createDirectories(nodes.resolve("node2/qemu-server")).resolve("100.conf"),
        "scsi0: %s\nrestoring: ds:backup/vm/100/2026-01-01T00:00:00Z,scsi0=nas:100/vm-100-disk-1.qcow2\n"
            .formatted(DISK));

    assertThatThrownBy(() -> check(DISK)).hasMessageContaining("is incomplete");
    check(VolumeId.parse("nas:100/vm-100-disk-2.raw"));
  }

  @Test
  void anUnreadableConfigurationProvesNothing() throws IOException {
    Files.createDirectories(nodes.resolve("node1/qemu-server/100.conf"));
    assertThatThrownBy(() -> check(DISK)).isInstanceOf(IOException.class);
  }
}
