package org.quorate.vm.clone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.NewDisks;

/** Tests clones of stopped guests, with real disks. */
class ClonesTest {
  private static final VmId VM = new VmId(100);
  private static final VmId COPY = new VmId(101);

  @TempDir Path dir;
  private StoppedGuests node;

  @BeforeEach
  void aGuest() throws Exception {
    node = new StoppedGuests(dir);
    node.create(
        VM,
        Map.of(
            "name", "web",
            "scsi0", "store:0.01,cache=writeback",
            "scsi1", "store:0.01,format=qcow2",
            "net0", "virtio,bridge=vmbr0",
            "description", "notes"));
    Files.writeString(disk("store", "100/vm-100-disk-0.raw"), "what the guest wrote");
    try (var file = new RandomAccessFile(disk("store", "100/vm-100-disk-0.raw").toFile(), "rw")) {
      file.setLength(11 << 20);
    }
  }

  private Path disk(String storage, String name) {
    return dir.resolve(storage).resolve("images").resolve(name);
  }

  private static GuestClones.Request wish(Optional<String> storage, Optional<DiskFormat> format) {
    return new GuestClones.Request(
        COPY,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        storage.map(StorageId::new),
        format,
        false);
  }

  private static final GuestClones.Request SAME = wish(Optional.empty(), Optional.empty());

  private void copy(GuestClones.Request request) throws Exception {
    node.guests.clones().clone(VM, request, Progress.SILENT);
  }

  @Test
  void aLinkedDiskThatADeadDaemonOnlyClaimedIsFreed() throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    Storages storages = node.runtime().storages;
    VolumeId base = ConfiguredDisks.volume(node.guests.config(VM), "scsi0");
    try (NewDisks disks = node.wiring().volumes.newDisksFactory.ofNew(COPY, "clone", VM)) {
      assertThatThrownBy(() ->
              disks.create(claim -> {
                storages.link(base, COPY, claim);
                throw new AssertionError("killed");
              }))
          .hasMessage("killed");
    }
    assertThat(node.guests.driver().volumes(COPY)).hasSize(1);
    NextDaemon.recoverOnce(node.wiring().recovery(), (vmid, what) -> {});
    assertThat(node.guests.driver().volumes(COPY)).isEmpty();
  }

  @Test
  void aCopyForAnotherNodeNeedsDisksThatItSees() {
    GuestClones.Request there =
        new GuestClones.Request(
            COPY,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.of(new NodeName("node2")));
    assertThatThrownBy(() -> copy(there)).hasMessageContaining("would be on local storage");
    assertThat(node.file(COPY)).doesNotExist();
  }

  @Test
  void aCloneHasItsOwnDisksAndIdentity() throws Exception {
    Path file = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Files.writeString(file, Files.readString(file).replaceFirst("ctime=[0-9]+", "ctime=1000"));
    copy(SAME);
    SortedMap<String, String> original = node.guests.config(VM).values();
    SortedMap<String, String> values = node.guests.config(COPY).values();
    assertThat(values)
        .containsEntry("name", "Copy-of-VM-web")
        .containsEntry("scsi0", "store:101/vm-101-disk-0.raw,cache=writeback,size=11M")
        .containsEntry("scsi1", "store:101/vm-101-disk-1.qcow2,size=11M")
        .doesNotContainKey("lock");
    for (String own : new String[] {"net0", "smbios1", "vmgenid", "meta"}) {
      assertThat(values.get(own)).isNotEqualTo(original.get(own));
    }
    assertThat(node.guests.config(COPY).description()).isEqualTo("notes\n");
    assertThat(disk("store", "101/vm-101-disk-0.raw"))
        .hasSameBinaryContentAs(disk("store", "100/vm-100-disk-0.raw"));
  }

  @Test
  void aTemplateIsClonedToAnotherStorageAndFormat() throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    assertThatThrownBy(() -> node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessage("VM 100 is a template: clone it and start the clone");
    copy(wish(Optional.of("other"), Optional.of(DiskFormat.QCOW2)));
    assertThat(node.guests.config(COPY).values())
        .containsEntry("scsi0", "other:101/vm-101-disk-0.qcow2,cache=writeback,size=11M")
        .doesNotContainKey("template");
    assertThatThrownBy(() -> copy(SAME)).hasMessage("VM 101 already exists: choose another VMID");
  }

  /** The first bytes of a disk. */
  private static String begins(Path disk, String format) throws Exception {
    List<String> argv = List.of("qemu-io", "-r", "-f", format, "-c", "read -v 0 16", "" + disk);
    return Program.run(argv, Duration.ofSeconds(20)).output();
  }

  @Test
  void aLinkedCloneNeedsItsTemplateUntilItsDisksAreWhole() throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    assertThat(node.guests.config(VM).values())
        .containsEntry("scsi0", "store:100/base-100-disk-0.raw,cache=writeback,size=11M")
        .containsEntry("scsi1", "store:100/base-100-disk-1.qcow2,size=11M");
    copy(SAME);
    String linked = "store:100/base-100-disk-0.raw/101/vm-101-disk-0.qcow2";
    assertThat(node.guests.config(COPY).values())
        .containsEntry("scsi0", linked + ",cache=writeback,size=11M");
    Path clone = disk("store", "101/vm-101-disk-0.qcow2");
    assertThat(begins(clone, "qcow2")).contains("what.the.guest.w");
    assertThat(Files.size(clone)).isLessThan(1 << 20);

    String template = node.guests.config(VM).text();
    for (ThrowingCallable removal : List.<ThrowingCallable>of(() -> destroy(VM), this::unplug)) {
      assertThatThrownBy(removal)
          .isInstanceOf(Refused.class)
          .hasMessageContaining("is in use by linked clones (VM 101): destroy them first");
      assertThat(node.guests.config(VM).text()).isEqualTo(template);
    }
    node.guests.disks().rescan(Optional.of(COPY), _ -> true, false, Progress.SILENT);
    assertThat(node.guests.config(COPY).values()).doesNotContainKey("unused0");

    for (String key : List.of("scsi0", "scsi1")) {
      node.guests
          .disks()
          .move(
              COPY,
              key,
              new StorageId("store"),
              Optional.empty(),
              true,
              Optional.empty(),
              Progress.SILENT);
    }
    assertThat(node.guests.config(COPY).get("scsi0").orElseThrow()).startsWith("store:101/vm-101-");
    destroy(VM);
    assertThat(disk("store", "100")).doesNotExist();
    destroy(COPY);
    assertThat(disk("store", "")).isEmptyDirectory();
  }

  private void destroy(VmId vmid) throws Exception {
    node.guests.driver().destroy(vmid, true, false, Progress.SILENT);
  }

  private void unplug() throws Exception {
    ConfigChange change =
        new ConfigChange(Map.of(), List.of("scsi0"), List.of(), Optional.empty(), false, true);
    node.guests.changes().set(VM, change, Progress.SILENT);
  }

  @Test
  void aTemplatesDisksNeverChange() throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    assertThatThrownBy(() -> node.guests.snapshots().take(VM, "first", "", Progress.SILENT))
        .hasMessageContaining("is a template's read-only base image");
  }

  @Test
  void aTemplateIsAnOrdinaryGuestAgainWhenNoCloneNeedsIt() throws Exception {
    SortedMap<String, String> before = node.guests.config(VM).values();
    node.guests.clones().template(VM, Progress.SILENT);
    copy(SAME);
    ConfigChange change = ConfigChange.set(Map.of("template", "0"));
    String template = node.guests.config(VM).text();
    assertThatThrownBy(() -> node.guests.changes().set(VM, change, Progress.SILENT))
        .hasMessageContaining("is in use by linked clones (VM 101)");
    assertThat(node.guests.config(VM).text()).isEqualTo(template);
    destroy(COPY);
    node.guests.changes().set(VM, change, Progress.SILENT);
    assertThat(node.guests.config(VM).values())
        .containsAllEntriesOf(before)
        .containsEntry("template", "0")
        .doesNotContainKey("unused0");
    assertThat(disk("store", "100/vm-100-disk-0.raw")).exists();
  }

  @Test
  void aTemplateThatCannotBeMadeIsAsItWas() throws Exception {
    Files.delete(disk("store", "100/vm-100-disk-1.qcow2"));
    String before = node.guests.config(VM).text();
    assertThatThrownBy(() -> node.guests.clones().template(VM, Progress.SILENT))
        .hasMessage("'store:100/vm-100-disk-1.qcow2' does not exist");
    assertThat(node.guests.config(VM).text()).isEqualTo(before);
    assertThat(disk("store", "100/vm-100-disk-0.raw")).exists();
  }

  @Test
  void aDiskThatShowsAFileOutsideOfItsStorageIsNotOpened() throws Exception {
    Path secret = Files.write(dir.resolve("secret.raw"), new byte[1 << 20]);
    Path disk = disk("store", "100/vm-100-disk-1.qcow2");
    for (String behind : List.of(secret.toString(), "../../../secret.raw")) {
      Files.delete(disk);
      List<String> argv = List.of("create", "-q", "-f", "qcow2", "-F", "raw", "-b", behind);
      List<String> all = new ArrayList<>(List.of("qemu-img"));
      all.addAll(argv);
      all.add(disk.toString());
      assertThat(Program.run(all, Duration.ofSeconds(20)).errors()).isEmpty();
      assertThatThrownBy(() -> copy(SAME))
          .isInstanceOf(InvalidInput.class)
          .hasMessageContaining(
              "has the backing file '"
                  + behind
                  + "', which is not a permitted base image on its storage");
      assertThatThrownBy(
              () -> node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
          .hasMessageContaining("which is not a permitted base image on its storage");
    }
    assertThat(node.guests.configs().everywhere()).containsOnlyKeys(VM);
  }

  @Test
  void aCloneThatFailsHalfWayLeavesNothing() throws Exception {
    byte[] bytes = Files.readAllBytes(disk("store", "100/vm-100-disk-1.qcow2"));
    bytes[7] = 99; // an unknown format version
    Files.write(disk("store", "100/vm-100-disk-1.qcow2"), bytes);
    String before = node.guests.config(VM).text();
    assertThatThrownBy(() -> copy(SAME))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot copy scsi1: qemu-img");
    assertThat(node.guests.configs().everywhere()).containsOnlyKeys(VM);
    assertThat(disk("store", "101")).doesNotExist();
    assertThat(node.guests.config(VM).text()).isEqualTo(before);
  }

  @Test
  void aFailedConversionAlsoRevertsWhatAnInterruptedOneConverted(@TempDir Path own)
      throws Exception {
    VmId vmid = new VmId(900_149);
    StoppedGuests host = new StoppedGuests(own);
    host.create(vmid, Map.of("scsi0", "store:0.01", "scsi1", "store:0.01", "scsi2", "store:0.01"));
    String before = host.guests.config(vmid).text();
    Path images = own.resolve("store/images/900149");
    Files.delete(images.resolve("vm-900149-disk-1.raw"));
    Files.move(images.resolve("vm-900149-disk-2.raw"), images.resolve("base-900149-disk-2.raw"));

    assertThatThrownBy(() -> host.guests.clones().template(vmid, Progress.SILENT))
        .hasMessageContaining("disk-1");
    assertThat(images.toFile().list())
        .containsExactlyInAnyOrder("vm-900149-disk-0.raw", "vm-900149-disk-2.raw");
    assertThat(host.guests.config(vmid).text()).isEqualTo(before);
  }
}
