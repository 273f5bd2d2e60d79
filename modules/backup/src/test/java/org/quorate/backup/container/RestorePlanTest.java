package org.quorate.backup.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.IntRange;
import org.quorate.testing.property.Property;

class RestorePlanTest {
  private static final VmId CT = new VmId(100);
  private static final String ROOT = "rootfs: tank:subvol-100-disk-0,size=8G\n";
  private static final String SAFE = ROOT + "unprivileged: 1\n";

  private static RestorePlan plan(String saved, String old, Map<String, String> options) {
    return new RestorePlan(CT, ContainerConfig.parse(saved), ContainerConfig.parse(old), options);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ROOT,
        SAFE + "lxc.hook.pre-start: /bin/true",
        SAFE + "lxc.idmap = u 0 0 65536",
        SAFE + "mp0: /srv,mp=/srv",
        SAFE + "mp0: /dev/sdb,mp=/srv",
        SAFE + "dev0: /dev/kvm",
        SAFE + "features: mknod=1",
        SAFE + "hookscript: local:snippets/hook"
      })
  void whatReachesTheHostIsRoots(String saved) {
    assertThatThrownBy(plan(saved + "\n", "", Map.of())::requireHarmless)
        .hasMessageStartingWith("only root@pam");
  }

  @Test
  void whatIsOverriddenOrInOtherSectionsIsNotRestored() throws IOException {
    RestorePlan plan =
        plan(
            ROOT
                + "mp0: /srv,mp=/srv\n\n[pve:pending]\ndev0: /dev/kvm\n\n[old]\nlxc.hook.pre-start: /bin/true\n",
            "",
            Map.of("unprivileged", "1", "rootfs", "fast:2"));
    plan.requireHarmless();
    assertThat(plan.config((_, was) -> was).text()).isEqualTo("rootfs: fast:2\nunprivileged: 1\n");
  }

  @Test
  void anArchiveCannotAttachTheVolumeOfAnotherGuest() throws IOException {
    String foreign = "tank:subvol-200-disk-0,mp=/loot,size=1G";
    String both = SAFE + "mp0: " + foreign + "\n";
    assertThat(plan(both, both, Map.of()).config((_, was) -> was).volumes()).isEmpty();
    assertThatThrownBy(() -> plan(SAFE, "", Map.of("mp0", foreign)).config((_, was) -> was))
        .hasMessageContaining("cannot attach");
  }

  @Test
  void noExistingRootIsUnpackedInto() {
    for (String root : List.of("/srv/root", "tank:subvol-100-disk-0")) {
      assertThatThrownBy(() -> plan(SAFE, SAFE, Map.of("rootfs", root)).config((_, was) -> was))
          .hasMessageContaining("must be a new volume");
    }
  }

  @Test
  void aVolumeThatNowHoldsAnotherPathIsNotFreed() {
    RestorePlan plan =
        plan(
            SAFE + "mp0: tank:subvol-100-disk-1,mp=/a,backup=1\n",
            SAFE + "mp0: tank:subvol-100-disk-1,mp=/b,backup=1\n",
            Map.of());
    ContainerConfig restored =
        ContainerConfig.parse(
            "rootfs: tank:subvol-100-disk-2\nmp0: tank:subvol-100-disk-3,mp=/a,backup=1\n");
    assertThat(plan.replacedBy(restored)).containsExactly(VolumeId.parse("tank:subvol-100-disk-0"));
  }

  @Property
  void aVolumeGetsItsArchivedSize(@ForAll @IntRange(min = 0, max = 9_000_000) int mebibytes)
      throws IOException {
    ContainerConfig config =
        plan("rootfs: tank:subvol-100-disk-0,size=" + mebibytes + "M\n", "", Map.of())
            .config((_, was) -> was);
    assertThat(config.rootfs().orElseThrow().newVolume().orElseThrow().size().bytes())
        .isEqualTo((long) mebibytes << 20);
  }

  @Test
  void anOptionThatKeepsAnArchivePrivilegedIsRootsToo() {
    assertThatThrownBy(plan(ROOT, "", Map.of("unprivileged", "0"))::requireHarmless)
        .hasMessageContaining("a privileged container");
  }

  @Test
  void anOptionCannotCoverAMountPointOfTheArchive() {
    RestorePlan plan =
        plan(
            SAFE + "mp0: tank:subvol-100-disk-1,mp=/a,backup=1\n",
            "",
            Map.of("mp1", "fast:1,mp=/a"));
    assertThatThrownBy(() -> plan.config((_, was) -> was))
        .hasMessageContaining("both have the path '/a'");
  }

  @Test
  void aVolumeThatAnOptionAddsIsBackedUp() throws Exception {
    RestorePlan plan =
        plan(SAFE + "mp0: tank:subvol-100-disk-1,mp=/a\n", "", Map.of("mp1", "fast:1,mp=/b"));
    assertThat(plan.config((_, was) -> was).mountPoints())
        .filteredOn(MountPoint::backup)
        .extracting(MountPoint::key)
        .containsExactly("rootfs", "mp1");
  }
}
