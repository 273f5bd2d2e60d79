package org.quorate.vm.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.PointInTimeView;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Program;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.vm.BootSector;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.qemu.BlockNode;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.snapshot.DiskSnapshots;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.NewDisks;

/** Disks of guests in a real QEMU, in which only the firmware runs. */
@Tag(Suite.GUESTS)
@Timeout(300)
class RunningDisksTest {
  private static final VmId VM = new VmId(900_101);

  /** A node cleans up after a guest that exited, even while the test's files are being removed. */
  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private StoppedGuests node;

  @BeforeEach
  void aRunningGuest() throws Exception {
    node = new StoppedGuests(dir);
    node.create(
        VM,
        Map.of(
            "memory",
            "16",
            "scsi0",
            "store:0.01,format=qcow2",
            "virtio1",
            "store:0.01,iothread=1"));
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  @AfterEach
  void nothingIsLeftRunning() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  @Test
  void disksGrowWhileTheGuestRuns() throws Exception {
    for (String disk : new String[] {"scsi0", "virtio1"}) {
      node.guests.disks().resize(VM, disk, "+5M", Optional.empty(), false, Progress.SILENT);
      assertThat(node.guests.config(VM).get(disk).orElseThrow()).endsWith("size=16M");
    }
    assertThat(dir.resolve("store/images/900101/vm-900101-disk-1.raw")).hasSize(16 << 20);
    assertThat(node.guests.machines().monitor(VM, "info block -v"))
        .containsPattern("(?s)drive-scsi0.*virtual size: 16 MiB");
  }

  private void move(String disk, String storage, String format, boolean delete) throws Exception {
    node.guests
        .disks()
        .move(
            VM,
            disk,
            new StorageId(storage),
            Optional.of(DiskFormat.parse(format)),
            delete,
            Optional.empty(),
            Progress.SILENT);
  }

  /** Writes as the guest itself would. */
  private void write(String disk, String what) throws Exception {
    String device = disk.startsWith("virtio") ? disk + "/virtio-backend" : disk;
    for (String command : new String[] {"write " + what, "flush"}) {
      String line = "qemu-io -d /machine/peripheral/" + device + " \"" + command + "\"";
      assertThat(node.guests.machines().monitor(VM, line)).isEmpty();
    }
  }

  /** Reads the volume that the configuration names. */
  private void read(String disk, String what) throws Exception {
    VolumeId volume =
        VolumeId.parse(node.guests.config(VM).get(disk).orElseThrow().split(",", 2)[0]);
    String path = node.wiring().runtime.storages.path(volume).toString();
    read(path, path.replaceFirst(".*\\.", ""), what);
  }

  private static void read(String path, String format, String what) throws Exception {
    Program.Result read =
        Program.run(
            List.of("qemu-io", "-r", "-U", "-f", format, "-c", "read " + what, path),
            Duration.ofSeconds(20));
    assertThat(read.output()).as(read.errors()).contains("ops").doesNotContain("failed");
  }

  @Test
  void disksMoveWhileTheGuestRunsWithEveryBlock() throws Exception {
    for (String disk : new String[] {"scsi0", "virtio1"}) {
      write(disk, "-P 5 1M 1M");
      move(disk, "other", "raw", false);
      read(disk, "-P 5 1M 1M");
      write(disk, "-P 6 3M 1M");
      move(disk, "store", "qcow2", true);
      read(disk, "-P 6 3M 1M");
      assertThat(node.guests.config(VM).get(disk).orElseThrow()).startsWith("store:900101/");
      node.guests.disks().resize(VM, disk, "+1M", Optional.empty(), false, Progress.SILENT);
    }
    assertThat(dir.resolve("other/images")).isEmptyDirectory();
    assertThat(node.guests.config(VM).get("unused1")).as("the first copies").isPresent();
    node.guests.snapshots().take(VM, "moved", "", Progress.SILENT);
    node.guests.driver().stop(VM, true, Progress.SILENT);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    for (String disk : new String[] {"scsi0", "virtio1"}) {
      read(disk, "-P 5 1M 1M");
      read(disk, "-P 6 3M 1M");
    }
  }

  @Test
  void aGuestThatWritesAllTheTimeOutlivesMovesThatAreStopped() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
    // top: mov ax,0x301; mov cx,2; mov dx,0x80; mov bx,0x7c00; int 0x13; jmp top
    BootSector.write(
        dir.resolve("store/images/900101/vm-900101-disk-1.raw"),
        "b80103b90200ba8000bb007ccd13ebf0");
    node.guests
        .changes()
        .set(VM, ConfigChange.set(Map.of("boot", "order=virtio1")), Progress.SILENT);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> read("virtio1", "-P 0xb8 512 1"));

    for (int again = 0; again < 20; again++) {
      VmConfig config = node.guests.config(VM);
      Drive drive = Drive.of("virtio1", config.get("virtio1").orElseThrow()).orElseThrow();
      Volume old = node.wiring().runtime.storages.find(drive.volume().orElseThrow()).orElseThrow();
      try (NewDisks made = node.wiring().volumes.newDisksFactory.of(VM)) {
        node.wiring()
            .volumes
            .diskMoveFactory
            .create(VM, drive, Progress.SILENT)
            .copy(old, new StorageId("other"), old.format(), 0, made);
      }
      node.wiring().volumes.diskMoveFactory.resolveInterrupted(VM, told -> {});
    }

    assertThat(node.guests.machines().monitor(VM, "info status")).contains("running");
    assertThat(dir.resolve("other/images")).isEmptyDirectory();
  }

  @Test
  void aStorageThatFillsUpOnTheWayIsLeftEmptyAndTheGuestGoesOn() throws Exception {
    write("scsi0", "-P 5 1M 8M");
    Path full = Files.createDirectories(dir.resolve("other"));
    List<String> mount = List.of("mount", "-t", "tmpfs", "-o", "size=4M", "full", full.toString());
    assertThat(Program.run(mount, Duration.ofSeconds(10)).errors()).isEmpty();
    try {
      for (String format : new String[] {"raw", "qcow2"}) {
        assertThatThrownBy(() -> move("scsi0", "other", format, true))
            .hasMessageContaining("No space left");
        assertThat(full.resolve("images")).isEmptyDirectory();
      }
      anErrorThatQemuForgotIsMetAgain(full.resolve("copy"));
      List<String> told = new ArrayList<>();
      Progress telling =
          new Progress() {
            @Override
            public void line(String text) {
              told.add(text);
            }

            @Override
            public void warn(String text) {}
          };
      node.guests.creation().create(new VmId(900_102), Map.of("scsi0", "other:1"), telling);
      assertThat(told)
          .contains(
              "WARN: storage 'other' has 4 MiB free, less than the full size of this disk (1G)");
      Files.write(full.resolve("filling"), new byte[4 << 20]);
      assertThatThrownBy(() -> move("scsi0", "other", "raw", true))
          .hasMessageContaining("'other' is full");
    } finally {
      var gone = Program.run(List.of("umount", "-l", full.toString()), Duration.ofSeconds(10));
    }
    assertThat(node.guests.config(VM).get("lock")).isEmpty();
    write("scsi0", "-P 6 3M 1M");
    read("scsi0", "-P 5 1M 2M");
    read("scsi0", "-P 6 3M 1M");
  }

  private void anErrorThatQemuForgotIsMetAgain(Path copy) throws Exception {
    BlockLayer blocks = node.wiring().runtime.processes.blocks(VM);
    blocks.start(
        "full",
        "drive-mirror",
        Map.of(
            "device",
            "drive-scsi0",
            "target",
            copy.toString(),
            "format",
            "raw",
            "sync",
            "full",
            "on-target-error",
            "stop"));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> blocks.execute("query-jobs", Map.of()).toString().contains("paused"));
    blocks.whilePaused(() -> {});
    assertThatThrownBy(() -> blocks.await("full", percent -> {}))
        .hasMessageContaining("No space left");
    blocks.cancel("full");
    Files.delete(copy);
  }

  @Test
  void aSnapshotWithMemoryRunsOnFromItsMoment() throws Exception {
    move("virtio1", "store", "qcow2", true);
    write("scsi0", "-P 5 1M 1M");
    node.guests.snapshots().take(VM, "awake", "", true, Progress.SILENT);
    VolumeId memory =
        VolumeId.parse(
            node.guests.config(VM).snapshot("awake").orElseThrow().getOrDefault("vmstate", ""));
    assertThat(node.guests.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
    write("scsi0", "-P 6 1M 1M");
    for (int again = 0; again < 2; again++) {
      node.guests.snapshots().rollback(VM, "awake", Progress.SILENT);
      assertThat(node.guests.config(VM).get("lock")).contains("suspended");
      node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
      assertThat(node.guests.driver().status(VM).run().orElseThrow().runState())
          .isEqualTo("running");
      assertThat(node.guests.config(VM).get("lock")).isEmpty();
      read("scsi0", "-P 5 1M 1M");
    }
    assertThat(node.wiring().runtime.storages.find(memory)).isPresent();
    node.guests.snapshots().delete(VM, "awake", false, Progress.SILENT);
    assertThat(node.wiring().runtime.storages.find(memory)).isEmpty();
    assertThat(node.guests.config(VM).get("unused0")).isEmpty();
  }

  /** A daemon that died before the configuration named the copy, and one that died after. */
  @Test
  void aMoveThatWasLeftEndsWhereTheConfigurationSays() throws Exception {
    for (boolean named : new boolean[] {false, true}) {
      write("scsi0", "-P 5 1M 1M");
      VmConfig config = node.guests.config(VM);
      Drive drive = Drive.of("scsi0", config.get("scsi0").orElseThrow()).orElseThrow();
      Volume old = node.wiring().runtime.storages.find(drive.volume().orElseThrow()).orElseThrow();
      DiskMove move = node.wiring().volumes.diskMoveFactory.create(VM, drive, Progress.SILENT);
      NewDisks made = node.wiring().volumes.newDisksFactory.of(VM);
      Volume copy = move.copy(old, new StorageId("other"), old.format(), 1 << 30, made);
      made.close();
      write("scsi0", "-P 6 3M 1M");
      if (named) {
        String value = drive.allocated(copy.id(), copy.size()).toString();
        node.wiring().runtime.store.write(VM, config.with("scsi0", value));
      }
      List<String> told = new ArrayList<>();
      node.wiring().volumes.diskMoveFactory.resolveInterrupted(VM, told::add);
      assertThat(told).singleElement().asString().endsWith(named ? "is complete" : "was aborted");
      assertThat(node.wiring().runtime.storages.find(copy.id()).isPresent()).isEqualTo(named);
      write("scsi0", "-P 7 4M 1M");
      read("scsi0", "-P 6 3M 1M");
      read("scsi0", "-P 7 4M 1M");
    }
  }

  private BlockLayer blocks() {
    return node.runtime().processes.blocks(VM);
  }

  /** What 0.3.0 left of a move that was interrupted before its mirror: a node on a freed volume. */
  private String leaveNode(String key) throws Exception {
    Storages storages = node.runtime().storages;
    Drive drive = Drive.of(key, node.guests.config(VM).get(key).orElseThrow()).orElseThrow();
    Volume old = storages.find(drive.volume().orElseThrow()).orElseThrow();
    Volume copy = storages.allocate(new StorageId("other"), VM, old.format(), old.size());
    String name = "drive-" + key + "-0";
    blocks().add(BlockNode.of(drive, storages.image(copy.id()), name));
    storages.free(copy.id());
    return name;
  }

  @Test
  void aLeftoverNodeIsNotTakenForTheDrive() throws Exception {
    move("scsi0", "store", "raw", true);
    for (String disk : List.of("scsi0", "virtio1")) {
      move(disk, "store", "qcow2", true);
    }
    leaveNode("scsi0");
    write("scsi0", "-P 5 1M 1M");
    var drive =
        new PointInTimeView.Drive(
            blocks().size(blocks().top("scsi0").orElseThrow()),
            Files.createFile(dir.resolve("aside")),
            false);
    try (var view = PointInTimeView.prepare(blocks(), new TreeMap<>(Map.of("scsi0", drive)))) {
      view.take(() -> {});
    }
    write("scsi0", "-P 6 1M 1M");
    read("scsi0", "-P 6 1M 1M");

    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    write("scsi0", "-P 7 1M 1M");
    node.guests.snapshots().rollback(VM, "first", Progress.SILENT);
    read("scsi0", "-P 6 1M 1M");
  }

  @Test
  void aLeftoverNodeIsRemovedByRecoveryAndByUnplugging() throws Exception {
    String left = leaveNode("virtio1");
    node.wiring().volumes.diskMoveFactory.resolveInterrupted(VM, told -> {});
    assertThat(blocks().nodes()).doesNotContain(left).contains("drive-virtio1", "drive-scsi0");

    node.guests.changes().set(VM, ConfigChange.set(Map.of("scsi1", "store:0.01")), Progress.SILENT);
    leaveNode("scsi1");
    node.guests.changes().set(VM, ConfigChange.delete("scsi1"), Progress.SILENT);
    assertThat(blocks().nodes()).noneMatch(name -> name.startsWith("drive-scsi1"));
  }

  /** Moves scsi0 up to the switchover. Its copy gets the file name of a leftover node. */
  private void mirrorAndNameCopy() throws Exception {
    VmConfig config = node.guests.config(VM);
    Drive drive = Drive.of("scsi0", config.get("scsi0").orElseThrow()).orElseThrow();
    Volume old = node.runtime().storages.find(drive.volume().orElseThrow()).orElseThrow();
    try (NewDisks made = node.wiring().volumes.newDisksFactory.of(VM)) {
      DiskMove move = node.wiring().volumes.diskMoveFactory.create(VM, drive, Progress.SILENT);
      Volume copy = move.copy(old, new StorageId("other"), old.format(), 0, made);
      node.runtime()
          .store
          .write(VM, ConfiguredDisks.withUnused(Disks.renamed(config, old.id(), copy), old.id()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mirroring", "switched", "dismissed"})
  void aLeftoverNodeIsNotTakenForTheCopyOfAnInterruptedMove(String stage) throws Exception {
    write("scsi0", "-P 5 1M 1M");
    leaveNode("scsi0");
    mirrorAndNameCopy();
    if (!stage.equals("mirroring")) {
      assertThat(blocks().complete("move-scsi0")).isEmpty();
    }
    if (stage.equals("dismissed")) {
      blocks().cancel("move-scsi0");
    }

    node.wiring().volumes.diskMoveFactory.resolveInterrupted(VM, told -> {});

    assertThat(node.guests.config(VM).get("scsi0").orElseThrow()).startsWith("other:");
    assertThat(blocks().nodes()).filteredOn(name -> name.startsWith("drive-scsi0")).hasSize(1);
    write("scsi0", "-P 6 3M 1M");
    read("scsi0", "-P 5 1M 1M");
    read("scsi0", "-P 6 3M 1M");
  }

  /** Leaves scsi0 as a live migration does: QEMU has opened it under its temporary name. */
  private void openAsArriving() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
    VmConfig config = node.guests.config(VM);
    String option = config.get("scsi0").orElseThrow();
    Path disk = node.runtime().storages.path(ConfiguredDisks.volume(config, "scsi0"));
    String name = disk.getFileName().toString();
    String temporary = name.replaceFirst("disk-[0-9]+", "arriving-scsi0-01234567");
    Files.move(disk, disk.resolveSibling(temporary));
    node.runtime().store.write(VM, config.with("scsi0", option.replace(name, temporary)));
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    Files.move(disk.resolveSibling(temporary), disk);
    node.runtime().store.write(VM, node.guests.config(VM).with("scsi0", option));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMoveWhoseFlushHasAnUnknownResultIsAborted(boolean migrated) throws Exception {
    if (migrated) {
      openAsArriving();
    }
    write("scsi0", "-P 5 1M 1M");
    mirrorAndNameCopy();
    String copy =
        blocks().nodes().stream()
            .filter(name -> name.startsWith("drive-scsi0-"))
            .findAny()
            .orElseThrow();
    Files.writeString(blocks().beside("flushing"), copy);

    node.wiring().volumes.diskMoveFactory.resolveInterrupted(VM, told -> {});

    assertThat(node.guests.config(VM).get("scsi0").orElseThrow()).startsWith("store:");
    move("scsi0", "other", "raw", true);
    assertThat(blocks().beside("flushing")).doesNotExist();
    read("scsi0", "-P 5 1M 1M");
  }

  /** The check of docs/upgrading.md: the names of the drives' nodes. */
  private List<String> shownNodes(String command) throws Exception {
    return node.guests
        .machines()
        .monitor(VM, command)
        .lines()
        .filter(line -> line.startsWith("drive-"))
        .map(line -> line.split(":", 2)[0])
        .toList();
  }

  @Test
  void aLeftoverNodeThatTheDeviceUsesIsReportedAndTheVolumeIsKept() throws Exception {
    write("scsi0", "-P 5 1M 1M");
    String left = leaveNode("scsi0");
    assertThat(shownNodes("info block -n"))
        .containsExactlyInAnyOrder("drive-scsi0", left, "drive-virtio1");
    mirrorAndNameCopy();
    assertThat(blocks().complete("move-scsi0")).isEmpty();
    blocks().cancel("move-scsi0");
    blocks().use("scsi0", left); // as a backup of 0.3.0 did
    assertThat(shownNodes("info block")).containsExactlyInAnyOrder(left, "drive-virtio1");

    List<String> found = new ArrayList<>();
    NextDaemon.recoverOnce(node.guests.recovery(), (vmid, what) -> found.add(what));
    assertThat(found)
        .filteredOn(line -> line.contains("configured volume"))
        .singleElement()
        .asString()
        .startsWith("scsi0");
    assertThatThrownBy(() -> move("scsi0", "store", "raw", true))
        .hasMessageContaining("scsi0 does not use its configured volume")
        .hasMessageContaining("a deleted file of the same name");

    node.guests.driver().stop(VM, true, Progress.SILENT);
    read("scsi0", "-P 5 1M 1M");
  }

  @Test
  void theNextDaemonLetsAGuestGoOnThatStoodStillForAMomentAndNoneThatWasPaused() throws Exception {
    node.wiring()
        .runtime
        .processes
        .blocks(VM)
        .whilePaused(() -> {
          assertThat(state()).isEqualTo("paused");
          assertThat(node.guests.driver().status(VM).reason().orElseThrow().text())
              .contains("paused by a disk operation");
          node.wiring().runtime.processes.blocks(VM).endPause();
          assertThat(state()).isEqualTo("running");
        });
    node.guests.machines().pause(VM, true, false);
    node.wiring().runtime.processes.blocks(VM).whilePaused(() -> {});
    node.wiring().runtime.processes.blocks(VM).endPause();
    assertThat(state()).isEqualTo("paused");
  }

  @Test
  void aGuestThatIsPausedWhileItStandsStillStaysSo() throws Exception {
    node.wiring()
        .runtime
        .processes
        .blocks(VM)
        .whilePaused(() -> node.guests.machines().pause(VM, true, false));
    assertThat(state()).isEqualTo("paused");
  }

  private String state() throws IOException, InterruptedException {
    return node.guests.driver().status(VM).run().orElseThrow().runState();
  }

  /** A mirror does not forward the guest's flushes, and qcow2 keeps its tables in memory. */
  @Test
  void aCopyIsNamedOnlyWhenItHasEveryFlushedWrite() throws Exception {
    List<Boolean> seen = new ArrayList<>();
    Path survivor = dir.resolve("after-a-power-failure.qcow2");
    StoppedGuests watched =
        new StoppedGuests(
            dir,
            (nodes, self) ->
                new VmConfigStore(nodes, self) {
                  @Override
                  public void write(VmId vmid, VmConfig config) throws IOException {
                    super.write(vmid, config);
                    if (seen.isEmpty() && config.text().contains("scsi0: other:")) {
                      Files.copy(
                          dir.resolve("other/images/900101/vm-900101-disk-0.qcow2"), survivor);
                      seen.add(blocks().hasInternalPause());
                    }
                  }
                });
    Progress writing =
        when(
            "in sync",
            () -> {
              for (String command : List.of("write -P 7 2M 1M", "flush")) {
                String line = "qemu-io -d /machine/peripheral/scsi0 \"" + command + "\"";
                blocks().execute("human-monitor-command", Map.of("command-line", line));
              }
            });

    watched
        .guests
        .disks()
        .move(
            VM, "scsi0", new StorageId("other"), Optional.empty(), true, Optional.empty(), writing);

    read(survivor.toString(), "qcow2", "-P 7 2M 1M");
    assertThat(seen).as("paused, so that it stays complete").containsExactly(true);
    assertThat(node.guests.machines().monitor(VM, "info status")).contains("running");
  }

  @Test
  void aGuestStaysOnItsDiskIfTheCopyIsReplacedDuringTheMove() throws Exception {
    write("scsi0", "-P 5 1M 1M");
    Path copy = dir.resolve("other/images/900101/vm-900101-disk-0.qcow2");
    Progress replacing =
        when(
            "in sync",
            () ->
                Files.move(
                    Files.copy(copy, dir.resolve("twin")),
                    copy,
                    StandardCopyOption.REPLACE_EXISTING));

    assertThatThrownBy(() ->
            node.guests
                .disks()
                .move(
                    VM,
                    "scsi0",
                    new StorageId("other"),
                    Optional.empty(),
                    true,
                    Optional.empty(),
                    replacing))
        .hasMessageContaining("removed or replaced");

    assertThat(node.guests.config(VM).get("scsi0").orElseThrow()).startsWith("store:");
    write("scsi0", "-P 6 3M 1M");
    read("scsi0", "-P 6 3M 1M");
  }

  /** Acts when a line with this text is logged. */
  private static Progress when(String logged, ThrowingCallable action) {
    return new Progress() {
      @Override
      public void line(String text) {
        if (text.contains(logged)) {
          assertThatCode(action).doesNotThrowAnyException();
        }
      }

      @Override
      public void warn(String text) {}
    };
  }

  @Test
  void aCopyThatFellBehindAfterItWasNamedIsNotTheDisk() throws Exception {
    VmConfig config = node.guests.config(VM);
    Drive drive = Drive.of("scsi0", config.get("scsi0").orElseThrow()).orElseThrow();
    Volume old = node.wiring().runtime.storages.find(drive.volume().orElseThrow()).orElseThrow();
    try (NewDisks made = node.wiring().volumes.newDisksFactory.of(VM)) {
      Volume copy =
          node.wiring()
              .volumes
              .diskMoveFactory
              .create(VM, drive, Progress.SILENT)
              .copy(old, new StorageId("other"), old.format(), 0, made);
      node.wiring()
          .runtime
          .store
          .write(VM, ConfiguredDisks.withUnused(Disks.renamed(config, old.id(), copy), old.id()));
    }
    node.wiring().runtime.processes.blocks(VM).execute("job-cancel", Map.of("id", "move-scsi0"));
    write("scsi0", "-P 6 3M 1M");

    await()
        .ignoreExceptions()
        .untilAsserted(
            () -> node.wiring().volumes.diskMoveFactory.resolveInterrupted(VM, told -> {}));

    assertThat(node.guests.config(VM).text()).isEqualTo(config.text());
    assertThat(dir.resolve("other/images")).isEmptyDirectory();
    read("scsi0", "-P 6 3M 1M");
  }

  @Test
  void aRunningGuestIsKeptAndPutBack() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
    node.guests.changes().set(VM, ConfigChange.delete("virtio1"), Progress.SILENT);
    node.guests
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.of(
                    "bios", "ovmf",
                    "efidisk0", "store:1,efitype=4m,format=qcow2",
                    "virtio2", "other:0.01,format=qcow2")),
            Progress.SILENT);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    node.guests.snapshots().take(VM, "second", "", Progress.SILENT);
    assertThatThrownBy(() ->
            node.wiring()
                .volumes
                .diskSnapshots
                .take(VM, DiskSnapshots.disks(node.guests.config(VM).values()), "first"))
        .hasMessageContaining("first");
    node.guests.snapshots().delete(VM, "second", false, Progress.SILENT);
    assertThat(node.guests.machines().monitor(VM, "info snapshots")).doesNotContain("second");
    node.guests.snapshots().rollback(VM, "first", Progress.SILENT);
    assertThat(node.guests.driver().running(VM)).isFalse();
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  @Test
  void aRunningGuestIsKeptOutsideOfItsImagesToo() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
    move("virtio1", "sharing", "raw", true);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    for (String disk : new String[] {"scsi0", "virtio1"}) {
      write(disk, "-P 5 1M 1M");
    }
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    assertThat(node.guests.machines().monitor(VM, "info status")).contains("running");
    for (String disk : new String[] {"scsi0", "virtio1"}) {
      write(disk, "-P 6 1M 1M");
    }
    // The guest runs on if one disk fails, and the deletion cleans up the other one.
    SortedMap<String, VolumeId> disks = DiskSnapshots.disks(node.guests.config(VM).values());
    node.wiring().runtime.storages.snapshots(disks.get("virtio1")).orElseThrow().delete("first");
    assertThatThrownBy(() -> node.wiring().volumes.diskSnapshots.take(VM, disks, "first"))
        .hasMessageContaining("first");
    assertThat(node.guests.machines().monitor(VM, "info status")).contains("running");
    node.guests.snapshots().delete(VM, "first", false, Progress.SILENT);
    assertThat(
            node.wiring()
                .runtime
                .storages
                .snapshots(disks.get("virtio1"))
                .orElseThrow()
                .has("first"))
        .isFalse();

    node.guests.snapshots().take(VM, "second", "", Progress.SILENT);
    write("scsi0", "-P 7 1M 1M");
    write("virtio1", "-P 7 1M 1M");
    node.guests.snapshots().rollback(VM, "second", Progress.SILENT);
    read("scsi0", "-P 6 1M 1M");
    read("virtio1", "-P 6 1M 1M");
  }

  @Test
  void aSnapshotAlsoGoesFromADiskThatWasReplaced() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
    node.guests.changes().set(VM, ConfigChange.delete("virtio1"), Progress.SILENT);
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    node.guests
        .disks()
        .move(
            VM,
            "scsi0",
            new StorageId("other"),
            Optional.empty(),
            false,
            Optional.empty(),
            Progress.SILENT);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    node.guests.snapshots().delete(VM, "first", false, Progress.SILENT);
    Path old = dir.resolve("store/images/900101/vm-900101-disk-0.qcow2");
    assertThat(
            Program.run(
                    List.of("qemu-img", "snapshot", "-l", old.toString()), Duration.ofSeconds(10))
                .output())
        .isEmpty();
  }
}
