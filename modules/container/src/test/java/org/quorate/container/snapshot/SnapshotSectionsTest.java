package org.quorate.container.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.quorate.container.config.ContainerConfig;
import org.quorate.guest.snapshot.GuestSnapshots;
import org.quorate.guest.snapshot.SnapshotTree;
import org.quorate.model.VmId;

class SnapshotSectionsTest {
  private static final VmId CT = new VmId(100);
  private static final ContainerConfig CONFIG =
      ContainerConfig.parse(
          """
          mp0: tank:subvol-100-disk-2,mp=/new
          parent: two
          protection: 1
          rootfs: tank:subvol-100-disk-0

          [pve:pending]
          mp5: tank:subvol-100-disk-3,mp=/later

          [one]
          mp0: tank:subvol-100-disk-1,mp=/old
          rootfs: tank:subvol-100-disk-0
          snaptime: 1

          [two]
          parent: one
          rootfs: tank:subvol-100-disk-0
          snaptime: 2
          """);

  @Test
  void aRollbackKeepsNewerVolumesAndTheProtection() {
    ContainerConfig back = SnapshotSections.rolledBack(CT, CONFIG, "one");
    assertThat(back.current().text().strip())
        .isEqualTo(
            """
            mp0: tank:subvol-100-disk-1,mp=/old
            parent: one
            protection: 1
            rootfs: tank:subvol-100-disk-0
            unused0: tank:subvol-100-disk-2
            unused1: tank:subvol-100-disk-3\
            """);
    assertThat(back.pending().isEmpty()).isTrue();
  }

  @Test
  void aDeletionKeepsAVolumeThatOnlyTheSnapshotNamedAndReattachesItsChildren() {
    ContainerConfig without = SnapshotSections.without(CT, CONFIG, "one");
    assertThat(without.get("unused0")).contains("tank:subvol-100-disk-1");
    assertThat(without.snapshot("two").orElseThrow()).doesNotContainKey("parent");
    assertThat(SnapshotSections.without(CT, CONFIG, "two").get("parent")).contains("one");
  }

  @Test
  void theRemainsOfABackupAreNotTakenForAnInterruptedSnapshot() {
    ContainerConfig remains = SnapshotSections.prepared(CONFIG, "vzdump", "");
    assertThat(GuestSnapshots.detect(ContainerSnapshots.KIND, CT, remains)).isEmpty();
    assertThat(GuestSnapshots.detect(ContainerSnapshots.KIND, CT, remains.with("lock", "backup")))
        .isEmpty();
    assertThatThrownBy(() -> SnapshotTree.requireComplete(CT, remains, "vzdump"))
        .hasMessageContaining("pct delsnapshot 100 vzdump");
  }
}
