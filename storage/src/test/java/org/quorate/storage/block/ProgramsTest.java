package org.quorate.storage.block;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgramsTest {
  @Test
  void cephVolumeGetsTimeForALargeDiskAndAListingDoesNot() {
    assertThat(Programs.limitOf(List.of("ceph-volume", "lvm", "create", "--data", "/dev/sdb")))
        .isGreaterThan(Duration.ofHours(1));
    assertThat(Programs.limitOf(List.of("lvs"))).isEqualTo(Programs.LIMIT);
  }
}
