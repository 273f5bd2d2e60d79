package org.quorate.container.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.container.volume.VolumeNode.CT;
import static org.quorate.container.volume.VolumeNode.OTHER;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.container.volume.VolumeNode;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.NameClaim;
import org.quorate.storage.VolumeId;
import org.quorate.vm.WiredVms;

/** Which volumes may be changed, and by whom. Nothing is mounted. */
class VolumeRulesTest {
  private static final Optional<String> ANY = Optional.empty();
  private static final StorageId STORE = new StorageId("store");
  private static final StorageId SECOND = new StorageId("second");
  private static final DiskSize SIZE = DiskSize.parse("1M");
  private static final DiskSize NO_SIZE = new DiskSize(0);
  private static final String ROOT = "store:900400/subvol-900400-disk-0.subvol";
  private static final String DATA = "store:900400/vm-900400-disk-1.raw";
  private static final String CONFIG =
      "mp0: %s,mp=/data,size=1M\nmp1: /srv,mp=/srv\nrootfs: %s,size=0\n".formatted(DATA, ROOT);

  private VolumeNode node;

  @BeforeEach
  void createNode(@TempDir Path dir) throws Exception {
    node = new VolumeNode(dir);
    node.storages.createForContainer(VolumeId.parse(ROOT), NO_SIZE);
    node.storages.createForContainer(VolumeId.parse(DATA), SIZE);
    node.configure(CT, CONFIG);
    node.configure(OTHER, "mp0: /srv,mp=/srv\n");
  }

  @AfterEach
  void nothingIsLeft() throws IOException {
    node.close();
  }

  @Test
  void withoutQuorumAStoppedContainersVolumesAreNotTouched() {
    node.quorate.set(false);

    assertThatThrownBy(() -> node.disks.fsck(CT, "mp0", true, node))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("quorum");
    assertThatThrownBy(() -> node.disks.fstrim(CT, false, node))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("quorum");
    assertThatThrownBy(() -> node.disks.df(CT))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("quorum");
  }

  private void reassign(String from, String to) throws Exception {
    node.disks.give(new DriveSlot(CT, from, ANY), new DriveSlot(OTHER, to, ANY), node);
  }

  private void moveAndDelete() throws Exception {
    node.move(CT, "mp0", SECOND, true);
  }

  private void assertVolumesAreUnchanged() throws IOException {
    assertThat(node.allocated(CT)).containsExactlyInAnyOrder(ROOT, DATA);
    assertThat(node.storages.path(VolumeId.parse(DATA))).hasSize(SIZE.bytes());
    assertThat(node.volume(CT, "mp0")).hasToString(DATA);
  }

  @ParameterizedTest
  @CsvSource({
    "mp0, 512K, cannot be shrunk",
    "rootfs, +1G, limited only by its storage",
    "mp1, +1G, a path of the host",
    "mp7, +1G, no mount point 'mp7'",
    "memory, +1G, no mount point 'memory'"
  })
  void anImpossibleResizeIsRefused(String key, String size, String reason) throws Exception {
    assertThatThrownBy(() -> node.disks.resize(CT, key, size, ANY, false, node))
        .hasMessageContaining(reason);
    assertVolumesAreUnchanged();
  }

  @Test
  void aLockAndAStaleDigestPreventChanges() throws Exception {
    assertThatThrownBy(
            () -> node.disks.resize(CT, "mp0", "+1M", Optional.of("0".repeat(40)), false, node))
        .isInstanceOf(Refused.class);
    node.configure(CT, CONFIG + "lock: backup\n");

    assertThatThrownBy(() -> node.disks.resize(CT, "mp0", "+1M", ANY, false, node))
        .hasMessageContaining("backup");
    assertThatThrownBy(this::moveAndDelete).hasMessageContaining("backup");
    assertThatThrownBy(() -> reassign("mp0", "mp1")).hasMessageContaining("backup");
    node.disks.unmount(CT);
    assertThat(node.config(CT).get("lock")).contains("backup");
    assertVolumesAreUnchanged();
  }

  @Test
  void aMovedVolumeReplacesTheOldOneInPendingChangesToo() throws Exception {
    node.configure(CT, CONFIG + "\n[pve:pending]\nmp0: " + DATA + ",mp=/other,size=1M\n");

    moveAndDelete();

    String moved = node.volume(CT, "mp0").toString();
    assertThat(node.allocated(CT)).containsExactlyInAnyOrder(ROOT, moved);
    assertThat(node.config(CT).text()).doesNotContain(DATA).contains(moved + ",mp=/other");
  }

  @Test
  void aMoveNeedsAnotherStorageForContainers() throws Exception {
    node.addStorage("dir: vms\n\tpath " + node.path("vms") + "\n\tcontent images");

    assertThatThrownBy(() -> node.move(CT, "mp0", new StorageId("vms"), true))
        .hasMessageContaining("rootdir");
    assertThatThrownBy(() -> node.move(CT, "mp0", STORE, true)).hasMessageContaining("already on");
    assertVolumesAreUnchanged();
  }

  @Test
  void aVolumeOfASnapshotIsNeitherDeletedNorReassigned() throws Exception {
    node.configure(CT, CONFIG + "\n[first]\n" + CONFIG);

    assertThatThrownBy(this::moveAndDelete).hasMessageContaining("snapshots");
    assertThatThrownBy(() -> reassign("mp0", "mp1")).hasMessageContaining("snapshots");
    assertVolumesAreUnchanged();
  }

  @Test
  void aVolumeThatAnotherGuestUsesIsNeitherDeletedNorReassigned() throws Exception {
    node.configure(new VmId(900_402), "mp0: " + DATA + ",mp=/data\n");

    assertThatThrownBy(this::moveAndDelete).hasMessageContaining("900402");
    assertThatThrownBy(() -> reassign("mp0", "mp1")).hasMessageContaining("900402");
    assertVolumesAreUnchanged();
  }

  @Test
  void protectionKeepsAVolume() throws Exception {
    node.configure(CT, CONFIG + "protection: 1\n");

    assertThatThrownBy(this::moveAndDelete).hasMessageContaining("protect");
    assertThatThrownBy(() -> reassign("mp0", "mp1")).hasMessageContaining("protect");
    assertVolumesAreUnchanged();
  }

  @Test
  void aDirectoryWithTheSourceOfABindMountIsNotFreed() throws Exception {
    Path inside = Files.createDirectory(node.storages.path(VolumeId.parse(ROOT)).resolve("share"));
    node.configure(CT, "");
    node.configure(OTHER, "mp0: " + inside + ",mp=/share\n");

    assertThatThrownBy(() -> node.storages.free(VolumeId.parse(ROOT)))
        .hasMessageContaining("" + OTHER);
    assertThat(inside).isDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "rootfs, mp1, without its rootfs",
    "mp1, mp1, a path of the host",
    "mp0, mp0, already has a volume",
    "mp0, rootfs, cannot be reassigned as",
    "mp0, memory, cannot be reassigned as",
    "mp0, mp256, cannot be reassigned as"
  })
  void anImpossibleReassignmentIsRefused(String from, String to, String reason) throws Exception {
    assertThatThrownBy(() -> reassign(from, to)).hasMessageContaining(reason);
    assertVolumesAreUnchanged();
  }

  @ParameterizedTest
  @CsvSource({"mp0: /srv, /data", "[pve:pending]|mp0: /srv, /data/"})
  void aVolumeIsNotReassignedToAPathThatIsTaken(String lines, String path) throws Exception {
    node.configure(OTHER, lines.replace('|', '\n') + ",mp=" + path + "\n");

    assertThatThrownBy(() -> reassign("mp0", "mp1")).hasMessageContaining("already has the path");
    assertVolumesAreUnchanged();
    reassign("mp0", "unused0");
  }

  @Test
  void aReassignedVolumeGetsItsNewOwnersName() throws Exception {
    reassign("mp0", "mp1");

    String renamed = "store:900401/vm-900401-disk-0.raw";
    assertThat(node.config(OTHER).get("mp1")).contains(renamed + ",mp=/data,size=1M");
    assertThat(node.config(CT).get("mp0")).isEmpty();
    assertThat(node.allocated(CT)).containsExactly(ROOT);
    assertThat(node.allocated(OTHER)).containsExactly(renamed);
  }

  @Test
  void aRescanFindsUnreferencedVolumesAndSizes() throws Exception {
    VolumeId directory =
        node.storages.allocateForContainer(SECOND, CT, NO_SIZE, NameClaim.ANY).id();
    node.storages.grow(VolumeId.parse(DATA), DiskSize.parse("2M"), false);
    node.configure(OTHER, "lock: backup\n");

    assertThatThrownBy(() -> node.disks.rescan(Optional.empty(), _ -> true, true, node))
        .hasMessageContaining("cannot rescan CT " + OTHER);
    assertThat(node.config(CT).text()).isEqualTo(CONFIG);
    assertThatThrownBy(() -> node.disks.rescan(Optional.empty(), _ -> true, false, node))
        .hasMessageContaining("cannot rescan CT " + OTHER);
    assertThat(node.volume(CT, "unused0")).isEqualTo(directory);
    node.disks.rescan(Optional.of(CT), _ -> true, false, node);

    assertThat(node.volume(CT, "unused0")).isEqualTo(directory);
    assertThat(node.config(CT).text()).contains("size=2M").doesNotContain("unused1");
    assertThat(node.log).anyMatch(line -> line.startsWith("warning: CT " + OTHER));
  }

  @Test
  void aVmNeitherAdoptsNorFreesADirectoryWithItsId() throws Exception {
    VmId vm = new VmId(900_402);
    WiredVms guests = new WiredVms(node.parts);
    guests.creation().create(vm, Map.of(), node);
    VolumeId directory = node.storages.allocateForContainer(STORE, vm, NO_SIZE, NameClaim.ANY).id();

    guests.disks().rescan(Optional.of(vm), _ -> true, false, node);
    assertThat(guests.config(vm).text()).doesNotContain("subvol");
    assertThatThrownBy(
            () -> guests.changes().set(vm, ConfigChange.set(Map.of("scsi0", "" + directory)), node))
        .isInstanceOf(InvalidInput.class);
    guests.driver().destroy(vm, true, false, node);

    assertThat(node.storages.path(directory)).isDirectory();
  }

  @Test
  void theVolumesOfAnIdIncludeDirectoriesAndStoragesOnlyForContainers() throws Exception {
    node.addStorage("dir: roots\n\tpath " + node.path("roots") + "\n\tcontent rootdir");
    VolumeId image =
        node.storages.allocateForContainer(new StorageId("roots"), CT, SIZE, NameClaim.ANY).id();
    WiredVms guests = new WiredVms(node.parts);

    for (GuestDriver driver : List.of(guests.driver(), node.wiring.driver)) {
      assertThat(driver.volumes(CT))
          .containsExactlyInAnyOrder(image, VolumeId.parse(ROOT), VolumeId.parse(DATA));
    }
  }

  @Test
  void aNewVolumeNeverGetsTheNameOfAMissingOneThatIsReferenced() throws Exception {
    node.configure(CT, CONFIG + "unused0: store:900400/vm-900400-disk-2.raw\n");

    assertThat(node.storages.nextContainerVolume(STORE, CT, NO_SIZE))
        .hasToString("store:900400/subvol-900400-disk-3.subvol");
    assertThat(node.storages.allocateForContainer(SECOND, CT, NO_SIZE, NameClaim.ANY).id())
        .hasToString("second:900400/subvol-900400-disk-3.subvol");
  }

  @ParameterizedTest
  @CsvSource({"0", "1M"})
  void aNameThatAnotherNodeTakesAfterItsClaimIsLeftToIt(String text) throws Exception {
    DiskSize size = DiskSize.parse(text);
    VolumeId contested = node.storages.nextContainerVolume(STORE, CT, size);
    NameClaim rival =
        id -> {
          if (id.equals(contested)) {
            Uninterruptible.run(() -> node.storages.createForContainer(id, size));
          }
          return true;
        };
    try (var fresh = node.wiring.edit.newVolumes.of(CT)) {
      fresh.create(claim ->
          node.storages.allocateForContainer(
              STORE, CT, size, id -> claim.claim(id) && rival.claim(id)));
      assertThat(node.allocated(CT)).hasSize(4);
      fresh.undo();
    }
    assertThat(node.allocated(CT)).containsExactlyInAnyOrder(ROOT, DATA, contested.toString());
  }

  @Test
  void aReassignmentThatFailsBeforeTheRenameIsTakenBack() throws Exception {
    Files.createFile(node.path("store/images/" + OTHER));
    assertThatThrownBy(() -> reassign("mp0", "mp1")).isInstanceOf(FileAlreadyExistsException.class);
    assertVolumesAreUnchanged();
    assertThat(ReassignmentRecord.isPendingFor(node.parts.journal(), OTHER)).isFalse();
  }

  @Test
  void theVolumeOfAnotherIdIsOnlyDetachedByAMove() throws Exception {
    node.configure(OTHER, "mp0: " + DATA + ",mp=/data\n");
    node.move(OTHER, "mp0", SECOND, false);
    assertThat(node.config(OTHER).text()).contains("mp0: second:").doesNotContain(DATA);
    assertVolumesAreUnchanged();
  }

  @Test
  void aNodeThatMayNotOwnAContainerDoesNotDestroyIt() throws Exception {
    node.quorate.set(false);
    assertThatThrownBy(
            () -> node.wiring.edit.removal.destroy(CT, false, false, false, () -> {}, node))
        .hasMessageStartingWith("cannot destroy CT");
    assertVolumesAreUnchanged();
  }
}
