package org.quorate.storage.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.VmId;

class DiskSharingTest {
  @TempDir Path nodes;
  private DiskSharing second;

  @BeforeEach
  void aVmAndAContainerOnAnotherNode() throws IOException {
    Files.writeString(
        Files.createDirectories(nodes.resolve("node2/qemu-server")).resolve("100.conf"),
        """
        scsi0: san:vm-100-disk-1
        scsi1: san:base-90-disk-0/vm-100-disk-2
        scsi2: san:vm-101-disk-0
        ide2: nas:iso/a.iso,media=cdrom
        """);
    Files.writeString(
        Files.createDirectories(nodes.resolve("node2/lxc")).resolve("200.conf"),
        "rootfs: tank:subvol-200-disk-0\n");
    second = new DiskSharing(nodes, new VmId(101));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          virtio3: alias:vm-100-disk-1,shared=1          | scsi0
          scsi0: /dev/mapper/vg-vm--100--disk--1         | scsi0
          mp0: /dev/zvol/p/vm-100-disk-1-part2,mp=/mnt   | scsi0
          mp0: /tank/subvol-200-disk-0/etc,mp=/mnt       | rootfs
          scsi0: san:vm-100-disk-10                      |
          scsi0: san:base-90-disk-0/vm-101-disk-2        |
          ide2: nas:iso/a.iso,media=cdrom                |
          """)
  void aDiskIsFoundUnderAnyOfItsNames(String line, String key) throws IOException {
    String[] keys = key == null ? new String[0] : new String[] {key};
    assertThat(second.atChange("", line)).extracting(Reference::key).containsExactly(keys);
    assertThat(second.atStart(line)).extracting(Reference::key).containsExactly(keys);
    assertThat(second.atChange(line, "")).extracting(Reference::key).containsExactly(keys);
    assertThat(second.atChange(line, line + "\nmemory: 64")).isEmpty();
  }

  @Test
  void aGuestThatGivesUpItsOwnDiskFindsItsBorrower() throws IOException {
    assertThat(second.atChange("scsi0: san:vm-101-disk-0", ""))
        .extracting(Reference::key)
        .containsExactly("scsi2");
  }
}
