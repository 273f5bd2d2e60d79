package org.quorate.migration.storages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.vm.Restores;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.linux.process.Program;
import org.quorate.migration.StoppedGuestsWithMigration;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.replication.source.ReplicatedDisks;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.edit.GuestEdit;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.NewDisks;

/** A volume of VMID 9999, which no guest has, in the VMs that use it. */
class BorrowedVolumesTest {
  private static final VmId VM = new VmId(100);
  private static final VmId OTHER = new VmId(101);
  private static final NodeName NODE2 = new NodeName("node2");
  private static final String CLAIM = "store:9999/vm-9999-pvc-1.qcow2";
  private static final String AS_CSI = CLAIM + ",backup=0,replicate=0";
  private static final Progress QUIET = Progress.SILENT;

  @TempDir Path dir;
  private StoppedGuestsWithMigration node;
  private Path file;

  @BeforeEach
  void aVolumeAndTwoVms() throws Exception {
    node = new StoppedGuestsWithMigration(dir);
    file = Files.createDirectories(dir.resolve("store/images/9999")).resolve("vm-9999-pvc-1.qcow2");
    run("qemu-img", "create", "-f", "qcow2", file.toString(), "4M");
    write(5);
    node.create(VM, Map.of("scsi0", "store:0.01,format=qcow2"));
    node.create(OTHER, Map.of());
  }

  private static void run(String... argv) throws Exception {
    Program.Result result = Program.run(List.of(argv), Duration.ofSeconds(30));
    assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
  }

  private void write(int pattern) throws Exception {
    run("qemu-io", "-c", "write -P " + pattern + " 0 64k", file.toString());
  }

  private void assertHolds(int pattern) throws Exception {
    run("qemu-io", "-r", "-c", "read -P " + pattern + " 0 64k", file.toString());
  }

  private void set(VmId vmid, String key, String value) throws Exception {
    node.guests.changes().set(vmid, ConfigChange.set(Map.of(key, value)), QUIET);
  }

  private void unlink(VmId vmid, String key, boolean force) throws Exception {
    var change =
        new ConfigChange(Map.of(), List.of(key), List.of(), Optional.empty(), false, force);
    node.guests.changes().set(vmid, change, QUIET);
  }

  private VmConfig config() throws Exception {
    return node.guests.config(VM);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itIsAttachedChangedAndHandedOn(boolean force) throws Exception {
    set(VM, "scsi1", AS_CSI);
    node.guests.disks().resize(VM, "scsi1", "8M", Optional.empty(), false, QUIET);
    set(VM, "scsi1", AS_CSI + ",iops_rd=100");
    assertThat(config().get("scsi1").orElseThrow()).contains("iops_rd=100", "size=8M");
    unlink(VM, "scsi1", force);
    node.guests.disks().rescan(Optional.of(VM), _ -> true, false, QUIET);
    assertThat(config().text()).doesNotContain("9999-pvc");
    set(OTHER, "scsi1", AS_CSI);
    node.guests.driver().destroy(OTHER, true, false, QUIET);
    assertHolds(5);
  }

  @ParameterizedTest
  @ValueSource(strings = {"scsi1: ", "unused0: ", "[PENDING]\nscsi1: ", "[before]\nscsi1: "})
  void aVolumeThatAnotherGuestNamesNeedsShared(String line) throws Exception {
    Files.writeString(node.file(OTHER), line + CLAIM + "\n", StandardOpenOption.APPEND);
    assertThatThrownBy(() -> set(VM, "scsi1", CLAIM))
        .hasMessage("scsi1: VM 101 already uses this disk: add shared=1 if both may write to it");
    set(VM, "scsi1", CLAIM + ",shared=1");
    assertThatThrownBy(() -> node.guests.snapshots().take(VM, "first", "", QUIET))
        .hasMessageContaining("it is in use as");
  }

  @Test
  void ofTwoGuestsThatPassedTheCheckOnlyOneGetsIt() throws Exception {
    WiredMigration wiring = node.wiring();
    GuestEdit edit = wiring.configuration.guestEdit;
    var values = edit.checked(VM, Map.of("scsi1", CLAIM));
    set(OTHER, "scsi1", CLAIM);
    try (NewDisks none = wiring.volumes.newDisksFactory.of(VM)) {
      assertThatThrownBy(() -> edit.write(VM, values, config().with("scsi1", CLAIM), none))
          .hasMessageContaining("VM 101 already uses this disk");
    }
    assertThat(config().get("scsi1")).isEmpty();
  }

  @Test
  void theOwnerNeitherTakesNorFreesNorRenamesWhatIsBorrowed() throws Exception {
    VmId owner = new VmId(9999);
    set(VM, "scsi1", CLAIM);
    node.create(owner, Map.of());
    node.guests.disks().rescan(Optional.of(owner), _ -> true, false, QUIET);
    assertThat(node.guests.config(owner).text()).doesNotContain("pvc");
    assertThatThrownBy(() -> set(owner, "scsi0", CLAIM)).hasMessageContaining("VM 100 already");
    set(owner, "scsi0", CLAIM + ",shared=1");
    assertThatThrownBy(() -> node.guests.clones().template(owner, QUIET))
        .hasMessageContaining("in use as scsi1 of VM 100");
    node.guests.driver().destroy(owner, true, false, QUIET);
    assertHolds(5);
  }

  @Test
  void basesSeedsReplicasAndUnfinishedDisksAreNeverBorrowed() throws Exception {
    set(VM, "ide2", "store:cloudinit");
    String seed = ConfiguredDisks.volume(config(), "ide2").toString();
    node.guests.clones().template(VM, QUIET);
    String base = ConfiguredDisks.volume(config(), "scsi0").toString();
    Map.of(base, "base image", seed, "cloud-init", CLAIM + ",media=cdrom", "cannot be a CD")
        .forEach((volume, why) ->
            assertThatThrownBy(() -> set(OTHER, "ide0", volume + ",shared=1"))
                .hasMessageContaining(why));
    Path owner = Files.writeString(node.file(new VmId(9999)), "lock: clone\n");
    assertThatThrownBy(() -> set(OTHER, "scsi1", CLAIM)).hasMessageContaining("locked (clone)");
    Path there = Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server"));
    Files.move(owner, there.resolve("9999.conf"));
    assertThatThrownBy(() -> set(OTHER, "scsi1", CLAIM)).hasMessageContaining("may be a replica");
  }

  @Test
  void aSnapshotLeavesAnIndependentVolumeAlone() throws Exception {
    set(VM, "scsi1", AS_CSI);
    node.guests.snapshots().take(VM, "first", "", QUIET);
    write(6);
    node.guests.snapshots().rollback(VM, "first", QUIET);
    assertThat(config().get("scsi1").orElseThrow()).startsWith(CLAIM);
    unlink(VM, "scsi1", false);
    set(OTHER, "scsi1", AS_CSI);
    node.guests.snapshots().rollback(VM, "first", QUIET);
    assertThat(config().text()).doesNotContain("9999-pvc");
    assertHolds(6);
  }

  @Test
  void anyOtherIsRolledBackOnlyWhileNoOtherGuestUsesIt() throws Exception {
    set(VM, "scsi1", CLAIM);
    node.guests.snapshots().take(VM, "first", "", QUIET);
    write(6);
    set(OTHER, "scsi1", CLAIM + ",shared=1");
    assertThatThrownBy(() -> node.guests.snapshots().rollback(VM, "first", QUIET))
        .hasMessageContaining("in use as scsi1 of VM 101");
    assertHolds(6);
    unlink(OTHER, "scsi1", false);
    node.guests.snapshots().rollback(VM, "first", QUIET);
    assertHolds(5);

    node.guests.driver().destroy(VM, true, false, QUIET);
    set(OTHER, "scsi1", CLAIM);
    assertThatThrownBy(() -> node.guests.snapshots().take(OTHER, "first", "", QUIET))
        .hasMessageContaining("already has a snapshot 'first' of another guest");
  }

  @Test
  void aTemplateDoesNotRenameItAndACloneGetsACopy() throws Exception {
    set(VM, "scsi1", CLAIM);
    node.guests.clones().template(VM, QUIET);
    VmId clone = new VmId(102);
    Optional<String> same = Optional.empty();
    var linked =
        new GuestClones.Request(clone, same, same, same, Optional.empty(), Optional.empty(), false);
    node.guests.clones().clone(VM, linked, QUIET);
    assertThat(ConfiguredDisks.volume(config(), "scsi1")).hasToString(CLAIM);
    assertThat(node.guests.config(clone).get("scsi1").orElseThrow()).startsWith("store:102/vm-102");
    assertHolds(5);
  }

  @Test
  void aMoveCopiesItAndNeverFreesOrRenamesIt() throws Exception {
    set(VM, "scsi1", CLAIM);
    assertThatThrownBy(() -> move(true)).hasMessageContaining("is not owned by VM 100");
    var from = new DriveSlot(VM, "scsi1", Optional.empty());
    var to = new DriveSlot(OTHER, "scsi1", Optional.empty());
    assertThatThrownBy(() -> node.guests.disks().give(from, to, QUIET))
        .hasMessageContaining("is not a volume owned by that VM");
    move(false);
    assertThat(config().text()).contains("scsi1: other:100/").doesNotContain("9999-pvc");
    assertHolds(5);
  }

  private void move(boolean delete) throws Exception {
    StorageId other = new StorageId("other");
    node.guests.disks().move(VM, "scsi1", other, Optional.empty(), delete, Optional.empty(), QUIET);
  }

  @Test
  void itIsNeitherReplicatedNorCopiedByAMigration() throws Exception {
    set(VM, "scsi1", CLAIM);
    ReplicatedDisks replicated =
        ReplicatedDisks.of(node.wiring().runtime.storages, VM, config(), NODE2);
    assertThat(replicated.keys(config())).containsExactly("scsi0");
    assertThat(replicated.obstacles()).singleElement().asString().contains("another VMID");
    assertThatThrownBy(() ->
            node.guests
                .migrationConditions()
                .requireCopiedDisks(VM, config(), NODE2, TargetStorages.SAME))
        .hasMessageContaining("'" + CLAIM + "' is on local storage");
  }

  @ParameterizedTest
  @ValueSource(strings = {CLAIM, AS_CSI})
  void aRestoreOverTheVmNeitherOverwritesNorFreesIt(String drive) throws Exception {
    Path cfg = dir.resolve("pve/storage.cfg");
    Files.writeString(cfg, Files.readString(cfg).replace("images,iso", "images,backup,iso"));
    set(VM, "scsi1", drive);
    VolumeId backup =
        node.guests
            .backups()
            .take(
                VM,
                new BackupOptions(new StorageId("store"), "", 0),
                LocalDateTime.of(2026, 1, 1, 0, 0),
                QUIET);
    write(6);
    Path archive = node.guests.restores().file(backup);
    var over = new Restores.Request(Optional.empty(), true, false);
    node.guests.restores().restore(archive, VM, over, QUIET);
    assertThat(config().get("scsi1").orElseThrow())
        .startsWith(drive.equals(AS_CSI) ? CLAIM : "store:100/");
    assertThat(config().text()).doesNotContain("unused");
    node.guests.restores().restore(archive, OTHER, over, QUIET);
    assertThat(node.guests.config(OTHER).text()).doesNotContain("9999-pvc");
    assertHolds(6);
  }
}
