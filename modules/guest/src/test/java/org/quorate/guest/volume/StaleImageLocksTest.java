package org.quorate.guest.volume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.guest.config.VmConfig;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

class StaleImageLocksTest {
  @Test
  void theLockOfADiskThatAnotherGuestMayWriteToIsLeftToCeph() {
    VmConfig config =
        VmConfig.empty()
            .with("scsi0", "ceph:vm-100-disk-0")
            .with("scsi1", "ceph:vm-100-disk-1,shared=1")
            .with("scsi2", "ceph:vm-101-disk-0")
            .with("scsi3", "ceph:base-900-disk-0/vm-100-disk-2")
            .with("scsi4", "/dev/sdb")
            .with("ide2", "ceph:vm-100-cloudinit,media=cdrom")
            .with("efidisk0", "ceph:vm-100-disk-3");
    assertThat(StaleImageLocks.exclusive(new VmId(100), config))
        .map(VolumeId::name)
        .containsExactlyInAnyOrder(
            "vm-100-disk-0", "base-900-disk-0/vm-100-disk-2", "vm-100-disk-3");
  }
}
