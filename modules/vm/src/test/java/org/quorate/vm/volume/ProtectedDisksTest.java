package org.quorate.vm.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.disk.Disks;

/** The option {@code protection} keeps a guest and its disks. */
class ProtectedDisksTest {
  private static final VmId VM = new VmId(100);
  private static final StorageId STORE = new StorageId("store");

  @TempDir Path dir;
  private StoppedGuests node;

  @BeforeEach
  void aGuest() throws Exception {
    node = new StoppedGuests(dir);
    node.create(VM, Map.of("scsi0", "store:0.01,format=qcow2", "ide2", "none,media=cdrom"));
  }

  private void change(Map<String, String> set, boolean force, String... delete) throws Exception {
    node.guests
        .changes()
        .set(
            VM,
            new ConfigChange(set, List.of(delete), List.of(), Optional.empty(), false, force),
            Progress.SILENT);
  }

  private void assertRefused(ThrowingCallable operation) throws Exception {
    String before = Files.readString(node.file(VM));
    assertThatThrownBy(operation).hasMessageContaining("VM 100 is protected");
    assertThat(node.file(VM)).hasContent(before);
  }

  private VolumeId allocate() throws Exception {
    return node.wiring()
        .runtime
        .storages
        .allocate(STORE, VM, DiskFormat.RAW, new DiskSize(1 << 20))
        .id();
  }

  @Test
  void noChangeTakesADiskAway() throws Exception {
    VolumeId unused = allocate();
    Files.writeString(
        node.file(VM),
        "protection: 1\nscsi5: /dev/zero\nunused0: " + unused + "\n",
        StandardOpenOption.APPEND);
    for (String key : List.of("scsi0", "unused0", "scsi5")) {
      assertRefused(() -> change(Map.of(), false, key));
      assertRefused(() -> change(Map.of(), true, key));
      assertRefused(() -> change(Map.of("protection", "0"), true, key));
      assertRefused(() -> change(Map.of(), true, "protection", key));
    }
    for (String other : List.of("store:0.01", "none,media=cdrom", unused.toString())) {
      assertRefused(() -> change(Map.of("scsi0", other), false));
    }
    change(
        Map.of("scsi0", "store:100/vm-100-disk-0.qcow2,ssd=1", "scsi1", unused.toString()),
        false,
        "ide2");
  }

  @Test
  void noOtherOperationDoes() throws Exception {
    VolumeId unreferenced = allocate();
    VmId taker = new VmId(101);
    node.create(taker, Map.of());
    change(Map.of("protection", "1"), false);
    Disks disks = node.guests.disks();
    assertRefused(() -> node.guests.driver().destroy(VM, true, true, Progress.SILENT));
    assertRefused(() ->
        disks.move(
            VM,
            "scsi0",
            new StorageId("other"),
            Optional.empty(),
            true,
            Optional.empty(),
            Progress.SILENT));
    assertRefused(() ->
        disks.give(
            new DriveSlot(VM, "scsi0", Optional.empty()),
            new DriveSlot(taker, "scsi0", Optional.empty()),
            Progress.SILENT));
    assertRefused(() -> node.wiring().runtime.storages.requireFreeable(unreferenced));
    change(Map.of("protection", "0"), false);
    node.wiring().runtime.storages.requireFreeable(unreferenced);
  }

  @Test
  void aRollbackKeepsTheProtectionAndLaterDisks() throws Exception {
    node.guests.snapshots().take(VM, "before", "", Progress.SILENT);
    change(Map.of("protection", "1", "scsi1", "store:0.01"), false);
    node.guests.snapshots().rollback(VM, "before", Progress.SILENT);
    assertThat(node.guests.config(VM).values())
        .containsEntry("protection", "1")
        .containsEntry("unused0", "store:100/vm-100-disk-1.raw");
  }
}
