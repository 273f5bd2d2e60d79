package org.quorate.vm.clone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.ZeroFilter;
import org.quorate.blocks.view.PointInTimeDisks;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.linux.process.Program;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.vm.BootSector;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.volume.ConfiguredDisks;

/** Clones of a guest in a real QEMU, in which only the firmware runs. */
@Tag(Suite.GUESTS)
@Timeout(300)
class RunningCloneTest {
  private static final VmId VM = new VmId(900_131);
  private static final VmId CLONE = new VmId(900_132);
  private static final List<String> DISKS = List.of("scsi0", "virtio1");

  /** A node cleans up after a guest that exited, even while the test's files are being removed. */
  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private StoppedGuests node;
  private Storages storages;
  private BlockLayer blocks;

  @BeforeEach
  void aRunningGuest() throws Exception {
    node = new StoppedGuests(dir);
    storages = node.wiring().runtime.storages;
    blocks = node.wiring().runtime.processes.blocks(VM);
    node.create(
        VM,
        Map.of(
            "memory", "16",
            "scsi0", "store:0.1,format=qcow2",
            "virtio1", "store:0.1,format=qcow2,iothread=1",
            "ide2", "store:cloudinit"));
    start();
    writeAll(5);
  }

  private void start() throws Exception {
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  @AfterEach
  void stop() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  private void set(Map<String, String> options) throws Exception {
    node.guests.changes().set(VM, ConfigChange.set(options), Progress.SILENT);
  }

  /** Writes as the guest itself would. */
  private void write(String disk, int pattern) throws Exception {
    String device = disk.startsWith("virtio") ? disk + "/virtio-backend" : disk;
    for (String command : List.of("write -P " + pattern + " 1M 1M", "flush")) {
      String line = "qemu-io -d /machine/peripheral/" + device + " \"" + command + "\"";
      var answer = blocks.execute("human-monitor-command", Map.of("command-line", line));
      assertThat(answer.asString("")).isEmpty();
    }
  }

  private void writeAll(int pattern) throws Exception {
    for (String disk : DISKS) {
      write(disk, pattern);
    }
  }

  private Path file(VmId vmid, String disk) throws Exception {
    return storages.path(ConfiguredDisks.volume(node.guests.config(vmid), disk));
  }

  private void assertHolds(VmId vmid, String disk, int pattern) throws Exception {
    String path = file(vmid, disk).toString();
    String format = path.replaceFirst(".*\\.", "");
    String read = "read -P " + pattern + " 1M 1M";
    Program.Result result =
        Program.run(
            List.of("qemu-io", "-r", "-U", "-f", format, "-c", read, path), Duration.ofSeconds(20));
    assertThat(result.output()).contains("ops").doesNotContain("failed");
  }

  private void copy(Optional<String> snapshot, Progress progress) throws Exception {
    Optional<String> same = Optional.empty();
    Optional<StorageId> other = Optional.of(new StorageId("other"));
    var request =
        new GuestClones.Request(CLONE, same, same, snapshot, other, Optional.empty(), true);
    node.guests.clones().clone(VM, request, progress);
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Runs a step when the log has a line that begins so. */
  private static Progress at(String start, Step step) {
    return new Progress() {
      @Override
      public void line(String text) {
        try {
          if (text.startsWith(start)) {
            step.run();
          }
        } catch (Exception failed) {
          throw new AssertionError(failed);
        }
      }

      @Override
      public void warn(String text) {
        throw new AssertionError(text);
      }
    };
  }

  private void assertUndisturbed() throws Exception {
    assertThat(blocks.nodes()).noneMatch(name -> name.matches("(moment|view|zeros|flush)-.*"));
    assertThat(blocks.jobs()).isEmpty();
    assertThat(node.guests.machines().monitor(VM, "info status")).contains("running");
    assertThat(node.guests.config(VM).get("lock")).isEmpty();
  }

  @Test
  void allDisksAreCopiedAsOfOnePointInTime() throws Exception {
    stop();
    set(Map.of("scsi2", "store:0.1", "efidisk0", "store:1", "tpmstate0", "store:1"));
    start();
    write("scsi2", 5);
    copy(
        Optional.empty(),
        at(
            "scsi0: copying",
            () -> {
              writeAll(6);
              write("scsi2", 6);
            }));
    for (String disk : List.of("scsi0", "virtio1", "scsi2")) {
      assertHolds(CLONE, disk, 5);
      assertHolds(VM, disk, 6);
    }
    assertThat(Files.size(file(CLONE, "scsi0"))).as("it stays thin").isLessThan(4 << 20);
    assertThat(file(CLONE, "efidisk0")).hasSameBinaryContentAs(file(VM, "efidisk0"));
    assertThat(file(CLONE, "tpmstate0")).isNotEmptyFile();
    assertThat(node.guests.config(CLONE).text()).doesNotContain("vm-900131", "lock");
    assertUndisturbed();
  }

  @Test
  void aGuestThatWritesAllTheTimeOutlivesItsClones() throws Exception {
    stop();
    set(Map.of("virtio2", "store:0.01,iothread=1", "boot", "order=virtio2"));
    // top: mov ax,0x301; mov cx,2; mov dx,0x80; mov bx,0x7c00; int 0x13; jmp top
    BootSector.write(file(VM, "virtio2"), "b80103b90200ba8000bb007ccd13ebf0");
    // A size that is no multiple of a cluster is copied without the filter for zeros.
    Files.write(file(VM, "virtio2"), new byte[512], StandardOpenOption.APPEND);
    start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.readAllBytes(file(VM, "virtio2"))[512] != 0);
    for (int again = 0; again < 3; again++) {
      copy(Optional.empty(), Progress.SILENT);
      assertThat(file(CLONE, "virtio2")).hasSameBinaryContentAs(file(VM, "virtio2"));
      node.guests.driver().destroy(CLONE, true, false, Progress.SILENT);
    }
    assertUndisturbed();
  }

  @Test
  void aSnapshotIsClonedAlsoAfterItsDiskHasGrown() throws Exception {
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    node.guests.disks().resize(VM, "scsi0", "+5M", Optional.empty(), false, Progress.SILENT);
    writeAll(6);
    copy(Optional.of("first"), Progress.SILENT);
    for (String disk : DISKS) {
      assertHolds(CLONE, disk, 5);
    }
  }

  @Test
  void aSnapshotWithABorrowedVolumeIsTakenAndClonedWhileTheGuestRuns() throws Exception {
    node.create(new VmId(9999), Map.of("scsi0", "store:0.01,format=qcow2"));
    Files.delete(node.file(new VmId(9999)));
    set(Map.of("scsi1", "store:9999/vm-9999-disk-0.qcow2"));
    write("scsi1", 7);
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    write("scsi1", 8);
    copy(Optional.of("first"), Progress.SILENT);
    assertHolds(CLONE, "scsi1", 7);
    assertHolds(VM, "scsi1", 8);
  }

  @Test
  void aFailedCopyLeavesNothing() throws Exception {
    Progress cut =
        at(
            "virtio1: copying",
            () ->
                Files.writeString(dir.resolve("other/images/900132/vm-900132-disk-1.qcow2"), "x"));
    assertThatThrownBy(() -> copy(Optional.empty(), cut))
        .isInstanceOf(Exception.class)
        .hasMessageContaining("qcow2");
    assertThat(node.file(CLONE)).doesNotExist();
    assertThat(storages.of(CLONE)).isEmpty();
    assertUndisturbed();
  }

  @Test
  void aCancelledCopyLeavesNothing() throws Exception {
    Optional<String> same = Optional.empty();
    var request =
        new GuestClones.Request(CLONE, same, same, same, Optional.empty(), Optional.empty(), true);
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          node.guests
              .clones()
              .clone(VM, request, 1024, () -> {}, GuestPlacement.NONE, Progress.SILENT);
          return true;
        });
    Thread worker = Thread.ofPlatform().start(task);
    await().atMost(Duration.ofMinutes(1)).until(() -> blocks.jobs().contains("view-copy"));
    worker.interrupt();
    assertThatThrownBy(task::get).isInstanceOf(ExecutionException.class);
    assertThat(node.file(CLONE)).doesNotExist();
    assertThat(storages.of(CLONE)).isEmpty();
    assertUndisturbed();
  }

  @Test
  void aGuestThatEndsMeanwhileIsNotCloned() throws Exception {
    Step end =
        () -> {
          ProcessHandle qemu =
              ProcessHandle.of(node.wiring().runtime.processes.find(VM).orElseThrow().pid())
                  .orElseThrow();
          qemu.destroyForcibly();
          await().atMost(Duration.ofMinutes(1)).until(() -> !node.guests.driver().running(VM));
        };
    assertThatThrownBy(() -> copy(Optional.empty(), at("virtio1: copying", end)))
        .hasMessageContaining("stopped during the copy");
    assertThat(node.file(CLONE)).doesNotExist();
    assertThat(storages.of(CLONE)).isEmpty();
  }

  @Test
  void aRestartedDaemonRemovesTheViewAndTheIncompleteClone() throws Exception {
    Volume volume =
        storages.find(ConfiguredDisks.volume(node.guests.config(VM), "virtio1")).orElseThrow();
    var disk = new PointInTimeDisks.Disk("virtio1", volume, true);
    var volumes = node.wiring().volumes;
    Volume made;
    try (var left = volumes.newDisksFactory.ofNew(CLONE, "clone", VM)) {
      made =
          left.create(claim ->
              storages.allocate(
                  volume.id().storage(), CLONE, volume.format(), volume.size(), claim));
    }
    try (var view = volumes.views.create(VM, List.of(disk), false)) {
      view.prepareLocally();
      view.take(() -> {});
      // What a daemon that was killed in the middle of a slow copy leaves in QEMU.
      Map<String, Object> target = storages.open(made.id()).node();
      target.put("node-name", "view-target");
      blocks.add(target);
      String filter = new ZeroFilter(blocks, "view-copy").insert("view-target");
      blocks.start(
          "view-copy",
          "blockdev-backup",
          Map.of("device", view.shown(disk), "target", filter, "sync", "full", "speed", 1));
      NextDaemon.recoverOnce(node.wiring().recovery(), (vmid, what) -> {});
      assertUndisturbed();
    }
    assertThat(node.file(CLONE)).doesNotExist();
    assertThat(storages.of(CLONE)).isEmpty();
    copy(Optional.empty(), Progress.SILENT);
    assertHolds(CLONE, "scsi0", 5);
  }

  @Test
  void aBorrowedVolumeIsPluggedResizedClonedAndUnplugged() throws Exception {
    String claim = "store:9999/vm-9999-pvc-1.raw";
    Path file =
        Files.createDirectories(dir.resolve("store/images/9999")).resolve("vm-9999-pvc-1.raw");
    Files.write(file, new byte[4 << 20]);
    String drive = claim + ",backup=0,replicate=0,wwn=0x5056432d49443031";
    set(Map.of("scsi1", drive));
    write("scsi1", 7);
    node.guests.disks().resize(VM, "scsi1", "8M", Optional.empty(), false, Progress.SILENT);
    set(Map.of("scsi1", drive + ",iops_rd=500"));
    assertThat(node.guests.config(VM).get("scsi1").orElseThrow()).contains("iops_rd=500", "8M");
    assertThatThrownBy(() -> node.guests.snapshots().take(VM, "ram", "", true, Progress.SILENT))
        .hasMessageContaining("omit --vmstate");
    copy(Optional.empty(), Progress.SILENT);
    assertHolds(CLONE, "scsi1", 7);
    node.guests.changes().set(VM, ConfigChange.delete("scsi1"), Progress.SILENT);
    assertThat(node.guests.config(VM).text()).doesNotContain("pvc");

    set(Map.of("scsi1", drive));
    StorageId other = new StorageId("other");
    node.guests
        .disks()
        .move(VM, "scsi1", other, Optional.empty(), false, Optional.empty(), Progress.SILENT);
    assertThat(node.guests.config(VM).text()).doesNotContain("pvc");
    assertHolds(VM, "scsi1", 7);
    assertThat(file).hasSize(8 << 20);
  }
}
