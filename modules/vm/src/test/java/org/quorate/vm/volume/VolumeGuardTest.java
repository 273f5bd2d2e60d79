package org.quorate.vm.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.guest.volume.Allocation;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Content;
import org.quorate.storage.NameClaim;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.WiredVms;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.edit.GuestEdit;
import org.quorate.vm.recovery.NextDaemon;

/** No operation on a guest frees or renames a volume that is in use or protected. */
class VolumeGuardTest {
  private static final VmId VM = new VmId(100);
  private static final VmId OTHER = new VmId(101);
  private static final String DISK = "store:100/vm-100-disk-0.raw";
  private static final String ALIAS = "alias:100/vm-100-disk-0.raw";

  @TempDir Path dir;
  private StoppedGuests node;
  private Path disk;

  @BeforeEach
  void aGuestAndASecondIdForItsStorage() throws Exception {
    node = new StoppedGuests(dir);
    node.create(VM, Map.of("scsi0", "store:0.001"));
    node.create(OTHER, Map.of());
    disk = dir.resolve("store/images/100/vm-100-disk-0.raw");
    storage("alias", Files.createSymbolicLink(dir.resolve("link"), dir.resolve("store")), "images");
  }

  private void storage(String id, Path path, String content) throws IOException {
    append(
        dir.resolve("pve/storage.cfg"),
        "dir: " + id + "\n\tpath " + path + "\n\tcontent " + content + "\n");
  }

  private static void append(Path file, String text) throws IOException {
    Files.writeString(file, text + "\n", StandardOpenOption.APPEND);
  }

  private Path stray(String path) throws IOException {
    Files.createDirectories(dir.resolve(path).getParent());
    return Files.write(dir.resolve(path), new byte[512]);
  }

  private void delete(String key, boolean force) throws Exception {
    node.guests
        .changes()
        .set(
            VM,
            new ConfigChange(Map.of(), List.of(key), List.of(), Optional.empty(), false, force),
            Progress.SILENT);
  }

  private void destroy(boolean unreferenced) throws Exception {
    node.wiring()
        .lifecycle
        .guestRemoval
        .destroy(VM, unreferenced, false, false, () -> {}, Progress.SILENT);
  }

  private void move() throws Exception {
    node.guests
        .disks()
        .move(
            VM,
            "scsi0",
            new StorageId("other"),
            Optional.empty(),
            true,
            Optional.empty(),
            Progress.SILENT);
  }

  private void reassign() throws Exception {
    node.guests
        .disks()
        .give(
            new DriveSlot(VM, "scsi0", Optional.empty()),
            new DriveSlot(OTHER, "scsi5", Optional.empty()),
            Progress.SILENT);
  }

  private List<String> unusedAfterRescan() throws Exception {
    node.guests.disks().rescan(Optional.of(VM), _ -> true, false, Progress.SILENT);
    return node.guests.config(VM).values().entrySet().stream()
        .filter(option -> option.getKey().startsWith("unused"))
        .map(Map.Entry::getValue)
        .toList();
  }

  @Test
  void rescanAdoptsEachDiskOnceAndNoAliasReplicaOrForeignVolume() throws Exception {
    storage("isos", dir.resolve("isos"), "iso");
    stray("isos/images/100/vm-100-disk-7.raw");
    stray("store/images/100/vm-100-disk-1.raw");
    stray("store/images/100/vm-100-conflict-20260101-000000-disk-0.raw");
    stray("store/images/100/vm-100-replica-disk-0.raw");
    assertThat(unusedAfterRescan()).containsExactly("store:100/vm-100-disk-1.raw");
  }

  @Test
  void deletingAnUnusedAliasDropsTheOptionAndKeepsTheDisk() throws Exception {
    append(node.file(VM), "unused0: " + ALIAS);
    delete("unused0", false);
    assertThat(node.guests.config(VM).get("unused0")).isEmpty();
    assertThat(disk).exists();
  }

  @Test
  void destroyFreesADiskThatOnlyItsGuestNamesTwice() throws Exception {
    append(node.file(VM), "unused0: " + ALIAS);
    destroy(true);
    assertThat(disk).doesNotExist();
  }

  @Test
  void destroyLeavesStoragesThatAreNotForDisks() throws Exception {
    storage("isos", dir.resolve("isos"), "iso");
    Path named = stray("isos/images/100/vm-100-disk-1.raw");
    Path unnamed = stray("isos/images/100/vm-100-disk-2.raw");
    append(node.file(VM), "unused0: isos:100/vm-100-disk-1.raw");
    destroy(true);
    assertThat(named).exists();
    assertThat(unnamed).exists();
  }

  @Test
  void aVolumeOfAStorageThatIsNotForDisksIsNotAttached() throws Exception {
    storage("isos", dir.resolve("isos"), "iso");
    stray("isos/images/100/vm-100-disk-1.raw");
    ConfigChange attach = ConfigChange.set(Map.of("scsi1", "isos:100/vm-100-disk-1.raw"));
    assertThatThrownBy(() -> node.guests.changes().set(VM, attach, Progress.SILENT))
        .hasMessageContaining("not configured for content type 'images'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"destroy", "unreferenced", "unlink", "cleanup"})
  void aDiskThatAnotherGuestUsesSurvives(String operation) throws Exception {
    append(node.file(OTHER), "scsi0: " + ALIAS);
    switch (operation) {
      case "destroy" -> destroy(false);
      case "unlink" -> delete("scsi0", true);
      case "unreferenced" -> {
        Files.writeString(node.file(VM), "memory: 16\n");
        destroy(true);
      }
      default -> {
        Files.writeString(node.file(VM), "memory: 16\n");
        WiredVms wiring = node.wiring();
        wiring.runtime.journal.write(
            new Allocation(false, VM, VM, List.of(VolumeId.parse(DISK))).toOperation("100.x"));
        NextDaemon.recoverOnce(wiring.recovery(), (vmid, what) -> {});
        assertThat(wiring.runtime.journal.list(Allocation.KIND)).isEmpty();
      }
    }
    assertThat(disk).exists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"move", "reassign", "template"})
  void aDiskThatAnotherGuestUsesIsNotMovedOrRenamed(String operation) throws Exception {
    append(node.file(OTHER), "scsi0: " + ALIAS);
    String before = node.guests.config(VM).text();
    assertThatThrownBy(
            () -> {
              switch (operation) {
                case "move" -> move();
                case "reassign" -> reassign();
                default -> node.guests.clones().template(VM, Progress.SILENT);
              }
            })
        .hasMessageContaining("in use as scsi0 of VM 101");
    assertThat(disk).exists();
    assertThat(node.guests.config(VM).text()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"detach", "unlink", "unused", "move", "reassign", "destroy"})
  void aProtectedGuestKeepsItsDisks(String operation) throws Exception {
    Path unused = stray("store/images/100/vm-100-disk-1.raw");
    append(node.file(VM), "unused0: store:100/vm-100-disk-1.raw\nprotection: Yes");
    String before = node.guests.config(VM).text();
    assertThatThrownBy(
            () -> {
              switch (operation) {
                case "detach" -> delete("scsi0", false);
                case "unlink" -> delete("scsi0", true);
                case "unused" -> delete("unused0", false);
                case "move" -> move();
                case "reassign" -> reassign();
                default -> destroy(false);
              }
            })
        .hasMessageContaining("VM 100 is protected");
    assertThat(List.of(disk, unused)).allMatch(Files::exists);
    assertThat(node.guests.config(VM).text()).isEqualTo(before);
  }

  @Test
  void aRemovalThatWasPendingBeforeTheProtectionOnlyDetaches() throws Exception {
    append(node.file(VM), "protection: 1\n\n[PENDING]\ndelete: !scsi0");
    node.guests.changes().set(VM, ConfigChange.set(Map.of("name", "kept")), Progress.SILENT);
    assertThat(node.guests.config(VM).get("unused0")).contains(DISK);
    assertThat(disk).exists();
  }

  @Test
  void aProtectedGuestStillLosesTheMemoryOfADeletedSnapshot() throws Exception {
    Path memory = stray("store/images/100/vm-100-state-old.raw");
    append(node.file(VM), "protection: 1\n\n[old]\nvmstate: store:100/vm-100-state-old.raw");
    node.guests.snapshots().delete(VM, "old", false, Progress.SILENT);
    assertThat(memory).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {DISK, ALIAS})
  void aNewDiskDoesNotTakeTheNameOfAMissingOne(String missing) throws Exception {
    Files.delete(disk);
    Files.writeString(node.file(VM), "unused0: " + missing + "\n");
    node.guests
        .changes()
        .set(VM, ConfigChange.set(Map.of("scsi1", "store:0.001")), Progress.SILENT);
    assertThat(node.guests.config(VM).get("scsi1").orElseThrow()).contains("vm-100-disk-1.raw");
    assertThat(disk).doesNotExist();
  }

  @Test
  void aReassignedDiskDoesNotTakeTheNameOfAMissingOne() throws Exception {
    append(node.file(OTHER), "unused0: store:101/vm-101-disk-0.raw");
    reassign();
    assertThat(node.guests.config(OTHER).get("scsi5").orElseThrow()).contains("vm-101-disk-1.raw");
    assertThat(dir.resolve("store/images/101/vm-101-disk-1.raw")).exists();
  }

  @Test
  void anAttachedDiskIsNotListedAsUnused() {
    VmConfig detached = VmConfig.empty().with("unused0", DISK);
    GuestEdit edit = node.wiring().configuration.guestEdit;
    VmConfig attached = edit.with(VM, detached, "scsi1", DISK);
    assertThat(edit.with(VM, attached, "scsi1", DISK + ",backup=0").values())
        .containsOnlyKeys("scsi1");
  }

  @Test
  void aBaseWithLinkedClonesIsNotResized() throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    var unused =
        node.wiring()
            .runtime
            .storages
            .link(VolumeId.parse("alias:100/base-100-disk-0.raw"), OTHER, NameClaim.ANY);
    assertThatThrownBy(() ->
            node.guests
                .disks()
                .resize(VM, "scsi0", "+1M", Optional.empty(), false, Progress.SILENT))
        .hasMessageContaining("in use by linked clones");
  }

  @Test
  void aFileThatIsAGuestsDiskIsNeitherRemovedNorReplaced() throws Exception {
    storage("files", dir.resolve("files"), "iso");
    Path image = stray("files/template/iso/data.img");
    stray("files/template/iso/cd.iso");
    append(node.file(OTHER), "scsi1: " + image + "\nide2: files:iso/cd.iso,media=cdrom");
    DirectoryFiles files = node.wiring().runtime.storages.files(new StorageId("files"));

    assertThatThrownBy(() -> files.delete(VolumeId.parse("files:iso/data.img")))
        .hasMessageContaining("scsi1 of VM 101");
    assertThatThrownBy(() -> files.receive(Content.ISO, "data.img").close())
        .hasMessageContaining("scsi1 of VM 101");
    files.delete(VolumeId.parse("files:iso/cd.iso"));

    assertThat(files.list(Content.ISO)).hasSize(1);
  }

  @Test
  void aBackupOnAStorageWithoutThatContentIsNotChanged() throws Exception {
    String name = "vzdump-qemu-100-2026_01_01-00_00_00.tar";
    Path archive = stray("store/dump/" + name);
    VolumeId id = VolumeId.parse("store:backup/" + name);
    DirectoryFiles files = node.wiring().runtime.storages.files(id.storage());

    assertThatThrownBy(() -> files.delete(id))
        .hasMessageContaining("not configured for content type 'backup'");
    assertThatThrownBy(() -> files.keep(id, false))
        .hasMessageContaining("not configured for content type 'backup'");
    assertThatThrownBy(() -> files.note(id, ""))
        .hasMessageContaining("not configured for content type 'backup'");
    assertThat(archive).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "none, '', san:0.0.1.scsi-36001405e6f, images",
    "images, 'base san:0.0.1.scsi-36001405e6f', san:0.0.1.scsi-36001405e6f, is the base"
        + " volume of storage 'group'",
    "images, 'base san:0.0.1.scsi-36001405e6f', san:lun1, is the base volume of storage 'group'",
    "images, 'base san:0.0.1.scsi-36001405e6f', san:0.0.1, is the base volume of storage 'group'"
  })
  void aLunThatIsNotForGuestsCannotBeAttachedOrStarted(
      String content, String base, String lun, String why) throws Exception {
    append(
        dir.resolve("pve/storage.cfg"),
        "iscsi: san\n\tportal 127.0.0.1\n\ttarget iqn.2026-01.example:store\n\tcontent %s\n\n"
                .formatted(content)
            + "lvm: group\n\tvgname group\n\t"
            + base);

    assertThatThrownBy(() ->
            node.guests.changes().set(VM, ConfigChange.set(Map.of("scsi1", lun)), Progress.SILENT))
        .hasMessageContaining(why);
    if (!base.isEmpty()) {
      append(node.file(OTHER), "scsi1: " + lun);
      assertThatThrownBy(
              () -> node.guests.driver().start(OTHER, StartOptions.DEFAULT, Progress.SILENT))
          .hasMessageContaining(why);
    }
  }
}
