package org.quorate.backup.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.blocks.FailingTargets;
import org.quorate.guest.BackupLog;
import org.quorate.guest.ConfigChange;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeRemoval;
import org.quorate.vm.config.VmConfig;

/** A restore reproduces exactly what was backed up, or changes nothing. */
class RestoresTest {
  private static final VmId VM = new VmId(900_132);
  private static final VmId COPY = new VmId(900_133);

  @TempDir Path dir;
  private BackupNode node;

  @BeforeEach
  void aGuest() throws Exception {
    node = new BackupNode(dir);
    node.guests
        .creation()
        .create(
            VM,
            Map.of(
                "memory", "16",
                "name", "original",
                "scsi0", "store:0.004,format=qcow2",
                "scsi1", "store:0.004,format=qcow2,backup=0"),
            Progress.SILENT);
    node.io(VM, "scsi0", "write -P 0x41 1M 64k");
    node.io(VM, "scsi1", "write -P 0x42 1M 64k");
  }

  private void set(Map<String, String> options) throws Exception {
    node.guests.changes().set(VM, ConfigChange.set(options), Progress.SILENT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"AAAAAAAAAAAAAAAA", "original"})
  void aDamagedArchiveReplacesNothing(String damaged) throws Exception {
    Path archive = node.backUp(VM);
    byte[] bytes = Files.readAllBytes(archive);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(damaged)]++;
    Files.write(archive, bytes);
    String before = node.guests.config(VM).text();
    List<String> files = node.files(VM);
    for (VmId target : List.of(VM, COPY)) {
      assertThatThrownBy(() -> node.restore(archive, target)).hasMessageContaining("is damaged");
    }
    assertThat(node.guests.configs().everywhere()).containsOnlyKeys(VM);
    assertThat(node.guests.config(VM).text()).isEqualTo(before);
    assertThat(node.files(VM)).isEqualTo(files);
  }

  @Test
  void aContainersBackupIsReferredToPct() throws Exception {
    Path archive = Files.createFile(dir.resolve("vzdump-lxc-200-2026_12_19-18_00_00.tar.zst"));
    assertThatThrownBy(() -> node.restore(archive, COPY))
        .hasMessageContaining("is a container's backup: use 'pct restore'");
  }

  @Test
  void anArchiveThatChangesAfterItsVerificationReplacesNothing() throws Exception {
    Path archive = node.backUp(VM);
    byte[] bytes = Files.readAllBytes(archive);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("AAAAAAAAAAAAAAAA")]++;
    Path other = Files.write(dir.resolve("other.tar"), bytes);
    Progress swapping =
        new BackupLog() {
          @Override
          public void line(String text) {
            if (text.contains("restoring to")) {
              assertThat(other.toFile().renameTo(archive.toFile())).isTrue();
            }
          }
        };
    List<String> files = node.files(VM);
    Restores.Request replace = new Restores.Request(Optional.empty(), true, false);
    assertThatThrownBy(() -> node.guests.restores().restore(archive, VM, replace, swapping))
        .hasMessageContaining("changed during the restore");
    assertThat(node.files(VM)).isEqualTo(files);
  }

  @Test
  void anArchiveOfAnEarlierReleaseIsRestoredAndCalledUnverified() throws Exception {
    Path archive = dir.resolve("released.tar");
    try (InputStream in =
        new GZIPInputStream(getClass().getResourceAsStream("backup-without-digests.tar.gz"))) {
      Files.copy(in, archive);
    }
    BackupLog log = new BackupLog();
    var request = new Restores.Request(Optional.of(new StorageId("store")), false, false);
    node.guests.restores().restore(archive, COPY, request, log);
    assertThat(log.lines).anyMatch(line -> line.contains("no digests, not verified"));
    assertThat(log.warnings).as("clients take a task with warnings for failed").isEmpty();
    FailingTargets.run("tar", "-C", dir.toString(), "-xf", archive.toString());
    FailingTargets.run(
        "qemu-img", "compare", dir + "/scsi0.qcow2", node.file(COPY, "scsi0").toString());
  }

  @Test
  void theGenerationIdChangesUnlessItIsDisabled() throws Exception {
    String generation = "5bd9a1f0-6b6d-4c6e-9d0a-0123456789ab";
    set(Map.of("vmgenid", generation));
    String smbios = node.option(VM, "smbios1");
    node.restore(node.backUp(VM), VM);
    assertThat(node.option(VM, "vmgenid")).hasSameSizeAs(generation).isNotEqualTo(generation);
    assertThat(node.option(VM, "smbios1")).isEqualTo(smbios);
    set(Map.of("vmgenid", "0"));
    var unique = new Restores.Request(Optional.empty(), false, true);
    node.guests.restores().restore(node.backUp(VM), COPY, unique, Progress.SILENT);
    assertThat(node.option(COPY, "vmgenid")).isEqualTo("0");
  }

  @Test
  void theSnapshotsOfAReplacedGuestLeaveNothingBehind() throws Exception {
    FailingTargets.run("qemu-img", "snapshot", "-c", "s1", node.file(VM, "scsi0").toString());
    FailingTargets.run("qemu-img", "snapshot", "-c", "s1", node.file(VM, "scsi1").toString());
    Files.write(dir.resolve("store/images/900132/vm-900132-state-s1.raw"), new byte[512]);
    String text = node.guests.config(VM).text();
    String snapshot = "\n[s1]\n" + text + "vmstate: store:900132/vm-900132-state-s1.raw\n";
    byte[] config = (text + "parent: s1\n" + snapshot).getBytes(StandardCharsets.UTF_8);
    node.wiring.runtime.store.write(VM, VmConfig.parse(config));
    node.restore(node.backUp(VM), VM);
    assertThat(node.guests.config(VM).text()).doesNotContain("[s1]", "parent", "unused");
    assertThat(node.files(VM)).containsExactly("vm-900132-disk-1.qcow2", "vm-900132-disk-2.qcow2");
    assertThat(FailingTargets.run("qemu-img", "snapshot", "-l", "" + node.file(VM, "scsi1")))
        .isEmpty();
    node.io(VM, "scsi1", "read -P 0x42 1M 64k");
  }

  @Test
  void aNewDiskCannotBeFreedAndItsLossKeepsTheFormerOne() throws Exception {
    Path archive = node.backUp(VM);
    String before = node.guests.config(VM).text();
    VolumeId fresh = VolumeId.parse("store:900132/vm-900132-disk-2.qcow2");
    File file = node.wiring.runtime.storages.path(fresh).toFile();
    VolumeRemoval removal = new VolumeRemoval(node.wiring.runtime.storages, _ -> Optional.empty());
    Progress remover =
        new Progress() {
          @Override
          public void line(String text) {
            if (file.exists()) {
              assertThatThrownBy(() -> removal.check(fresh, true))
                  .hasMessageContaining("is in use by");
              assertThat(file.delete()).isTrue();
            }
          }

          @Override
          public void warn(String text) {}
        };
    Restores.Request replacing = new Restores.Request(Optional.empty(), true, false);

    assertThatThrownBy(() -> node.guests.restores().restore(archive, VM, replacing, remover))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("vm-900132-disk-2");

    assertThat(node.guests.config(VM).text()).isEqualTo(before);
    node.io(VM, "scsi0", "read -P 0x41 1M 64k");
  }

  @Test
  void aFormerSnapshotThatCannotBeDeletedNowIsDeletedLater() throws Exception {
    Path archive = node.backUp(VM);
    node.guests.snapshots().take(VM, "s1", "", Progress.SILENT);
    Path kept = node.file(VM, "scsi1");
    byte[] image = Files.readAllBytes(kept);
    byte[] unreadable = image.clone();
    unreadable[7] = 99; // an unknown format version
    Files.write(kept, unreadable);
    assertThat(node.restore(archive, VM).warnings).isNotEmpty();
    Files.write(kept, image);

    for (Operation record : node.wiring.runtime.journal.list(Restores.KIND)) {
      var unused = node.guests.restores().recover(record, Progress.SILENT);
    }

    assertThat(FailingTargets.run("qemu-img", "snapshot", "-l", kept.toString())).isEmpty();
  }

  @Test
  void aDiskThatIsNotInTheBackupSurvivesInAnySlot() throws Exception {
    Path archive = node.backUp(VM);
    VmConfig config = node.guests.config(VM);
    node.wiring.runtime.store.write(
        VM, config.with("scsi0", node.option(VM, "scsi1")).with("scsi1", node.option(VM, "scsi0")));
    assertThat(node.restore(archive, VM).warnings).isEmpty();
    node.io(VM, "scsi0", "read -P 0x41 1M 64k");
    node.io(VM, "scsi1", "read -P 0x42 1M 64k");
  }

  @Test
  void aDiskExcludedFromBackupsIsKeptWhenTheBackupNeedsItsSlot() throws Exception {
    Path archive = node.backUp(VM);
    set(Map.of("scsi0", "store:0.004,backup=0"));
    node.io(VM, "scsi0", "write -P 0x43 1M 64k");
    String onlyCopy = node.volume(VM, "scsi0").toString();
    Path file = node.file(VM, "scsi0");
    node.restore(archive, VM);
    assertThat(file).exists();
    assertThat(node.guests.config(VM).values()).containsValue(onlyCopy);
  }

  @Test
  void theCloudInitDriveIsRecreatedAndNeverLeftAsUnused() throws Exception {
    Path without = node.backUp(VM);
    set(Map.of("ide2", "store:cloudinit"));
    String drive = node.volume(VM, "ide2").toString();
    Path with = node.backUp(VM);
    node.restore(with, VM);
    assertThat(node.volume(VM, "ide2")).hasToString(drive);
    node.restore(with, COPY);
    assertThat(node.file(COPY, "ide2")).exists().hasFileName("vm-900133-cloudinit.qcow2");
    node.restore(without, VM);
    assertThat(node.guests.config(VM).text()).doesNotContain("cloudinit");
    assertThat(node.files(VM)).noneMatch(name -> name.contains("cloudinit"));
  }

  @Test
  void savedMemoryIsNotHandedToTheRestoredGuest() throws Exception {
    VmConfig hibernated =
        node.guests.config(VM).with("vmstate", "store:900132/vm-900132-state-suspend.raw");
    node.wiring.runtime.store.write(VM, hibernated);
    node.restore(node.backUp(VM), COPY);
    assertThat(node.guests.config(COPY).get("vmstate")).isEmpty();
  }

  @Test
  void aRestoredTemplateCanHaveLinkedClones() throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    Path archive = node.backUp(VM);
    for (VmId target : List.of(COPY, VM)) {
      node.restore(archive, target);
      assertThat(node.volume(target, "scsi0").isBase()).isTrue();
      assertThat(node.file(target, "scsi0")).exists();
    }
  }

  @Test
  void firmwareVariablesAndTpmStateComeBack() throws Exception {
    set(Map.of("bios", "ovmf", "efidisk0", "store:1,efitype=4m", "tpmstate0", "store:1"));
    node.io(VM, "efidisk0", "write -P 0x44 512k 16k");
    node.io(VM, "tpmstate0", "write -P 0x45 0 4k");
    node.restore(node.backUp(VM), COPY);
    for (String key : List.of("efidisk0", "tpmstate0")) {
      assertThat(node.file(COPY, key)).hasSameBinaryContentAs(node.file(VM, key));
    }
    assertThat(node.option(COPY, "efidisk0")).contains("efitype=4m");
  }

  @Test
  void anotherDiskWithTheNameOfAnExcludedOneDoesNotTakeItsSlot() throws Exception {
    Path archive = node.backUp(VM);
    VolumeId excluded = node.volume(VM, "scsi1");
    node.guests.changes().set(VM, ConfigChange.delete("scsi1"), Progress.SILENT);
    node.guests.changes().set(VM, ConfigChange.delete("unused0"), Progress.SILENT);
    node.restore(archive, VM);
    assertThat(node.volume(VM, "scsi0")).isEqualTo(excluded);

    node.restore(archive, VM);

    assertThat(node.guests.config(VM).values())
        .doesNotContainKey("scsi1")
        .containsEntry("unused0", excluded.toString());
  }

  @Test
  void aReplacedDiskStaysOnItsStorageUnlessThatIsGone() throws Exception {
    Path archive = node.backUp(VM);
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
    assertThat(node.restore(archive, VM).warnings).isEmpty();
    assertThat(node.option(VM, "scsi0")).startsWith("other:");

    node.wiring.runtime.store.write(
        VM, node.guests.config(VM).with("scsi0", "gone:vm-900132-disk-0"));
    assertThat(node.restore(archive, VM).warnings)
        .anyMatch(line -> line.startsWith("scsi0 is restored to storage 'store'"));
    node.io(VM, "scsi0", "read -P 0x41 1M 64k");
  }

  @Test
  void aDiskWhoseSlotIsEmptyFollowsItsVolumeOrElseTheBootDisk() throws Exception {
    Path archive = node.backUp(VM);
    var store = node.wiring.runtime.store;
    var moved =
        node.guests
            .config(VM)
            .without("scsi0")
            .with("ide0", "store:900132/vm-900132-disk-8.raw")
            .with("virtio0", "other:900132/vm-900132-disk-9.raw")
            .with("boot", "order=net0;virtio0");
    store.write(VM, moved.with("sata0", node.option(VM, "scsi0")));
    node.restore(archive, VM);
    assertThat(node.option(VM, "scsi0")).startsWith("store:");

    store.write(VM, moved);
    node.restore(archive, VM);
    assertThat(node.option(VM, "scsi0")).startsWith("other:");
    node.io(VM, "scsi0", "read -P 0x41 1M 64k");
  }

  @Test
  void aTemplateIsRestoredWithBaseImagesAndUnlocked() throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    node.restore(node.backUp(VM), COPY);
    assertThat(node.guests.config(COPY).text()).contains("base-900133-").doesNotContain("lock");
  }
}
