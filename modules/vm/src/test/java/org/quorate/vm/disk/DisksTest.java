package org.quorate.vm.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.vm.StoppedGuests;

/** Disks of stopped guests, on a real file system. */
class DisksTest {
  private static final VmId VM = new VmId(100);

  @TempDir Path dir;
  private StoppedGuests node;

  @BeforeEach
  void aNode() throws Exception {
    node = new StoppedGuests(dir);
  }

  private void resize(String key, String size) throws Exception {
    node.guests.disks().resize(VM, key, size, Optional.empty(), false, Progress.SILENT);
  }

  private String option(String key) throws IOException {
    return node.guests.config(VM).get(key).orElse("");
  }

  @Test
  void aDiskGrowsAndItsOptionFollows() throws Exception {
    node.create(VM, Map.of("scsi0", "store:1,cache=writeback", "scsi1", "store:1,format=qcow2"));
    resize("scsi0", "+512M");
    assertThat(option("scsi0")).isEqualTo("store:100/vm-100-disk-0.raw,cache=writeback,size=1536M");
    assertThat(dir.resolve("store/images/100/vm-100-disk-0.raw")).hasSize(1536L << 20);
    resize("scsi1", "3G");
    assertThat(option("scsi1")).isEqualTo("store:100/vm-100-disk-1.qcow2,size=3G");
    resize("scsi1", "3G");
    assertThatThrownBy(() -> resize("scsi1", "2G"))
        .isInstanceOf(InvalidInput.class)
        .hasMessage(
            "scsi1 has size 3G, and disks cannot be shrunk: specify a larger size, or +SIZE");
    resize("scsi0", "+8");
    assertThat(dir.resolve("store/images/100/vm-100-disk-0.raw")).hasSize((1536L << 20) + 512);
  }

  @Test
  void whatCannotGrowIsSaid() throws Exception {
    node.create(VM, Map.of("ide2", "none,media=cdrom", "tpmstate0", "store:1"));
    assertThatThrownBy(() -> resize("scsi0", "+1G")).hasMessage("VM 100 has no disk 'scsi0'");
    assertThatThrownBy(() -> resize("ide2", "+1G")).hasMessage("'ide2' is not a disk");
    assertThatThrownBy(() -> resize("tpmstate0", "+1G")).hasMessageContaining("cannot be resized");
    assertThatThrownBy(() -> resize("ide2", "-1G")).hasMessageContaining("is not a disk size");
    node.guests.changes().set(VM, ConfigChange.set(Map.of("lock", "backup")), Progress.SILENT);
    assertThatThrownBy(() -> resize("tpmstate0", "+1G")).hasMessageContaining("is locked (backup)");
  }

  @Test
  void aDiskThatCannotGrowLeavesTheConfigurationAsItWas() throws Exception {
    node.create(VM, Map.of("scsi0", "store:1,format=qcow2"));
    String before = node.guests.config(VM).text();
    Path disk = dir.resolve("store/images/100/vm-100-disk-0.qcow2");
    byte[] bytes = Files.readAllBytes(disk);
    bytes[7] = 99; // an unknown format version
    Files.write(disk, bytes);
    assertThatThrownBy(() -> resize("scsi0", "+1G"))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("qemu-img could not enlarge 'store:100/vm-100-disk-0.qcow2'");
    assertThat(node.guests.config(VM).text()).isEqualTo(before);
  }

  private String take(Path image) throws Exception {
    return node.guests
        .imports()
        .take(VM, image, new StorageId("store"), Optional.empty(), Progress.SILENT);
  }

  private Path image(String name, String... more) throws Exception {
    Path image = dir.resolve(name);
    List<String> argv = new ArrayList<>(List.of("qemu-img", "create", "-q"));
    argv.addAll(List.of(more));
    argv.addAll(List.of(image.toString(), "1M"));
    Program.Result made = Program.run(argv, Duration.ofSeconds(9));
    assertThat(made.exitCode()).as(made.errors()).isZero();
    return image;
  }

  @Test
  void anImageFromElsewhereBecomesAnUnusedDisk() throws Exception {
    node.create(VM, Map.of());
    assertThat(take(image("a.vmdk", "-f", "vmdk"))).isEqualTo("unused0");
    assertThat(option("unused0")).isEqualTo("store:100/vm-100-disk-0.raw");
    assertThat(take(image("a.img", "-f", "raw"))).isEqualTo("unused1");
    node.guests.changes().set(VM, ConfigChange.delete("unused0"), Progress.SILENT);
    assertThat(dir.resolve("store/images/100/vm-100-disk-0.raw")).doesNotExist();
  }

  @Test
  void aDiskIsCopiedUnderAnotherName() throws Exception {
    node.create(VM, Map.of("scsi0", "store:0.001,format=qcow2"));
    VolumeId from = VolumeId.parse("store:100/vm-100-disk-0.qcow2");
    Volume copy =
        node.guests.imports().copy(from, VolumeId.parse("other:vm-101-data"), Progress.SILENT);
    assertThat(copy.id()).hasToString("other:101/vm-101-data.qcow2");
    assertThat(dir.resolve("other/images/101/vm-101-data.qcow2")).isRegularFile();
    assertThatThrownBy(
            () -> node.guests.imports().copy(from, VolumeId.parse("other:a"), Progress.SILENT))
        .hasMessageContaining("is not a valid disk name");
  }

  @Test
  void anImageThatWouldShowAnotherFileIsRefused() throws Exception {
    node.create(VM, Map.of());
    Path secret = image("secret.raw", "-f", "raw");
    for (Path hostile :
        List.of(
            image("b.qcow2", "-f", "qcow2", "-b", secret.toString(), "-F", "raw"),
            image("d.qcow2", "-f", "qcow2", "-o", "data_file=" + dir.resolve("data.raw")),
            image("f.vmdk", "-f", "vmdk", "-o", "subformat=monolithicFlat"))) {
      assertThatThrownBy(() -> take(hostile)).as("%s", hostile).isInstanceOf(InvalidInput.class);
    }
    Path giant = image("giant.qcow2", "-f", "qcow2");
    byte[] bytes = Files.readAllBytes(giant);
    bytes[24] = 0x40;
    Files.write(giant, bytes);
    assertThatThrownBy(() -> take(giant))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("above the limit of 128 TiB");
    assertThat(dir.resolve("store/images"))
        .satisfiesAnyOf(
            path -> assertThat(path).doesNotExist(), path -> assertThat(path).isEmptyDirectory());
  }

  @Test
  void aChangeThatFailsHalfWayTakesNothingThatWasThere() throws Exception {
    node.create(VM, Map.of("ide2", "store:cloudinit"));
    Path seed = dir.resolve("store/images/100/vm-100-cloudinit.qcow2");
    assertThat(seed).exists();
    assertThatThrownBy(() ->
            node.guests
                .changes()
                .set(
                    VM,
                    ConfigChange.set(Map.of("ide2", "store:cloudinit", "scsi1", "store:9999999")),
                    Progress.SILENT))
        .isInstanceOf(Exception.class);
    assertThat(seed).exists();
    assertThat(dir.resolve("store/images/100")).isDirectoryNotContaining("glob:**disk*");
  }

  @Test
  void whatTheConfigurationDoesNotNameIsFound() throws Exception {
    node.create(VM, Map.of("scsi0", "store:0.01"));
    String text = Files.readString(node.file(VM));
    Files.writeString(node.file(VM), text.replace("size=11M", "size=1G"));
    Volume lost =
        node.wiring()
            .runtime
            .storages
            .allocate(new StorageId("other"), VM, DiskFormat.RAW, DiskSize.parse("1M"));
    node.guests.disks().rescan(Optional.of(VM), _ -> true, false, Progress.SILENT);
    assertThat(option("scsi0")).endsWith("size=11M");
    assertThat(option("unused0")).isEqualTo(lost.id().toString());
  }

  private void move(String key, String target, Optional<DiskFormat> format, boolean delete)
      throws Exception {
    node.guests
        .disks()
        .move(VM, key, new StorageId(target), format, delete, Optional.empty(), Progress.SILENT);
  }

  @Test
  void aDiskMovesAndTheOldOneIsKeptOrFreed() throws Exception {
    node.create(VM, Map.of("scsi0", "store:0.01,cache=writeback"));
    Path old = dir.resolve("store/images/100/vm-100-disk-0.raw");
    byte[] bytes = Files.readAllBytes(old);
    bytes[5000] = 7;
    Files.write(old, bytes);
    move("scsi0", "other", Optional.empty(), false);
    assertThat(option("scsi0")).isEqualTo("other:100/vm-100-disk-0.raw,cache=writeback,size=11M");
    assertThat(option("unused0")).isEqualTo("store:100/vm-100-disk-0.raw");
    assertThat(dir.resolve("other/images/100/vm-100-disk-0.raw")).hasBinaryContent(bytes);
    assertThatThrownBy(() -> move("scsi0", "other", Optional.empty(), true))
        .hasMessage("scsi0 is already on 'other': specify another storage or format");
    move("scsi0", "other", Optional.of(DiskFormat.QCOW2), true);
    assertThat(option("scsi0")).startsWith("other:100/vm-100-disk-1.qcow2,");
    assertThat(dir.resolve("other/images/100/vm-100-disk-0.raw")).doesNotExist();
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    assertThatThrownBy(() -> move("scsi0", "store", Optional.empty(), true))
        .hasMessageStartingWith("scsi0 is used by snapshots");
    move("scsi0", "store", Optional.empty(), false);
    node.guests.snapshots().rollback(VM, "first", Progress.SILENT);
    assertThat(option("scsi0")).startsWith("other:100/vm-100-disk-1.qcow2,");
  }

  private void give(String key, VmId taker, String target) throws Exception {
    node.guests
        .disks()
        .give(
            new DriveSlot(VM, key, Optional.empty()),
            new DriveSlot(taker, target, Optional.empty()),
            Progress.SILENT);
  }

  @Test
  void aDiskIsGivenToAnotherGuest() throws Exception {
    VmId taker = new VmId(101);
    node.create(VM, Map.of("scsi0", "store:0.01,cache=writeback", "scsi1", "store:0.01"));
    node.create(taker, Map.of("scsi0", "store:0.01"));
    Path old = dir.resolve("store/images/100/vm-100-disk-0.raw");
    Files.write(old, new byte[] {7}, StandardOpenOption.WRITE);
    byte[] bytes = Files.readAllBytes(old);
    assertThatThrownBy(() -> give("scsi0", taker, "scsi0"))
        .hasMessage("VM 101 already has a disk 'scsi0': specify another key with --target-disk");
    give("scsi0", taker, "virtio3");
    assertThat(node.guests.config(taker).get("virtio3"))
        .contains("store:101/vm-101-disk-1.raw,cache=writeback,size=11M");
    assertThat(dir.resolve("store/images/101/vm-101-disk-1.raw")).hasBinaryContent(bytes);
    assertThat(option("scsi0")).isEmpty();
    assertThat(old).doesNotExist();
    node.guests.changes().set(VM, ConfigChange.delete("scsi1"), Progress.SILENT);
    give("unused0", taker, "unused0");
    assertThat(node.guests.config(taker).get("unused0")).contains("store:101/vm-101-disk-2.raw");
    assertThat(dir.resolve("store/images/100")).doesNotExist();
  }

  @Test
  void aMoveThatFailsHalfWayLeavesNothing() throws Exception {
    node.create(VM, Map.of("scsi0", "store:0.01,format=qcow2"));
    Path disk = dir.resolve("store/images/100/vm-100-disk-0.qcow2");
    byte[] bytes = Files.readAllBytes(disk);
    bytes[7] = 99; // an unknown format version
    Files.write(disk, bytes);
    String before = node.guests.config(VM).text();
    assertThatThrownBy(() -> move("scsi0", "other", Optional.empty(), true))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot copy scsi0");
    assertThat(node.guests.config(VM).text()).isEqualTo(before);
    assertThat(dir.resolve("other/images/100")).doesNotExist();
    assertThat(disk).exists();
  }

  @Test
  void aTemplatesDiskMovesToTheStorageOfItsOtherDisk() throws Exception {
    node.create(VM, Map.of("scsi0", "store:0.01", "scsi1", "other:0.01"));
    node.guests.clones().template(VM, Progress.SILENT);
    move("scsi0", "other", Optional.empty(), true);
    assertThat(dir.resolve("other/images/100").toFile().list())
        .containsExactlyInAnyOrder("base-100-disk-0.raw", "base-100-disk-1.raw");
  }
}
