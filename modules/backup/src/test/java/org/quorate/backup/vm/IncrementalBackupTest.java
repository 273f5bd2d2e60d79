package org.quorate.backup.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.backup.ArchiveFormat;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.FileBackupOptions;
import org.quorate.blocks.Bitmaps;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.FailingTargets;
import org.quorate.blocks.ReplicaBitmap;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.Sync;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.datastore.format.Manifest;
import org.quorate.guest.BackupLog;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.disk.DiskOperations;
import org.quorate.model.ByteSize;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Content;
import org.quorate.storage.DiskFormat;
import org.quorate.testing.Suite;
import org.quorate.vm.config.Drive;
import org.quorate.vm.process.QemuOutput;
import org.quorate.vm.qemu.RunFiles;

/** A VM's backup in a datastore equals its disks, and reads only what may have changed. */
@Tag(Suite.DATASTORE)
class IncrementalBackupTest {
  private static final VmId VM = new VmId(900_171);
  private static final String INDEX = "drive-scsi0.img.fidx";
  private static final String WHOLE = "scsi0: reading the whole disk: ";
  private static final String NO_BITMAP = WHOLE + "it has no valid dirty bitmap";

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private BackupNode node;
  private FailingTargets targets;
  private Datastore store;

  @BeforeEach
  void aNodeWithADatastore() throws Exception {
    node = new BackupNode(dir);
    targets = new FailingTargets(dir);
    store = addDatastore("ds");
  }

  private Datastore addDatastore(String id) throws IOException {
    Path root = Files.createDirectories(dir.resolve(id));
    Datastore.create(root);
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "\ndatastore: " + id + "\n\tpath " + root + "\n",
        StandardOpenOption.APPEND);
    return Datastore.open(root, Optional.empty());
  }

  @AfterEach
  void cleanUp() throws Exception {
    try {
      if (node.guests.driver().running(VM)) {
        stop();
      }
    } finally {
      targets.release();
    }
  }

  /** Disks of 32 MiB, whose first 9 MiB hold data. */
  private void create(String... drives) throws Exception {
    Map<String, String> options =
        new HashMap<>(Map.of("memory", "16", "scsihw", "virtio-scsi-single", "vmgenid", "0"));
    for (int i = 0; i < drives.length; i++) {
      options.put("scsi" + i, "store:0.03125,discard=on," + drives[i]);
    }
    node.guests.creation().create(VM, options, Progress.SILENT);
    for (int i = 0; i < drives.length; i++) {
      node.io(VM, "scsi" + i, "write -P " + (100 + i) + " 0 9M");
    }
  }

  private void start() throws Exception {
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  private void stop() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  private BlockLayer blocks() {
    return node.wiring.runtime.processes.blocks(VM);
  }

  private StoredBackup newest() throws IOException {
    return store.backup(store.list().getLast());
  }

  private static String changed(int chunks) {
    return "scsi0: incremental: " + chunks + " of ";
  }

  private byte[] content(String key) throws Exception {
    if (node.guests.driver().running(VM)) {
      blocks().whilePaused(() -> {}); // flushes
    }
    Path raw = dir.resolve("content.raw");
    FailingTargets.run(
        "qemu-img", "convert", "-U", "-O", "raw", node.file(VM, key).toString(), raw.toString());
    return Files.readAllBytes(raw);
  }

  private void requireStored(String key, byte[] content) throws IOException {
    ChunkIndex index = newest().index("drive-" + key + ".img.fidx");
    try (IndexReader reader = newest().reader(index)) {
      assertThat(Arrays.mismatch(reader.stream(0, index.bytes()).readAllBytes(), content))
          .as(key)
          .isEqualTo(-1);
    }
  }

  /** Makes a backup, compares it with all disks, and returns its log. */
  private String backUp() throws Exception {
    BackupLog log = new BackupLog();
    node.backUp(VM, "ds", log);
    for (Drive drive : Drive.in(node.guests.config(VM).values())) {
      requireStored(drive.key(), content(drive.key()));
    }
    assertThat(node.guests.config(VM).get("lock")).isEmpty();
    assertThat(node.files(VM)).noneMatch(name -> name.endsWith(".aside"));
    return String.join("\n", log.lines);
  }

  @ParameterizedTest
  @ValueSource(strings = {"format=raw", "format=qcow2,iothread=1"})
  void onlyChangedChunksAndASampleAreRead(String options) throws Exception {
    create(options);
    start();
    Set<String> nodes = blocks().nodes();
    Bitmaps bitmaps = new Bitmaps(blocks());
    String ofReplication = ReplicaBitmap.SINCE + "0-" + SyncPoint.of(1, 0).id();
    bitmaps.add(blocks().own("scsi0"), ofReplication, false);
    assertThat(backUp()).contains(WHOLE + "the datastore has no backup");

    node.guestWrites(VM, "scsi0", "-P 2 20479k 2k");
    // The monitor of QEMU 7.2 aborts when it zeroes a drive in an I/O thread.
    node.guestWrites(VM, "scsi0", options.contains("iothread") ? "-P 0 1M 1M" : "-z -u 1M 1M");
    assertThat(backUp()).contains(changed(3), "scsi0: read " + ByteSize.text(16 << 20));
    assertThat(backUp()).contains(changed(0));

    assertThat(blocks().nodes()).isEqualTo(nodes);
    assertThat(bitmaps.of(blocks().own("scsi0"), true))
        .hasSize(3)
        .filteredOn(ReplicaBitmap::isName)
        .containsExactly(ofReplication);
  }

  private void backedUpRunning(String... drives) throws Exception {
    create(drives);
    start();
    backUp();
  }

  private void set(Map<String, String> options) throws Exception {
    node.guests.changes().set(VM, ConfigChange.set(options), Progress.SILENT);
  }

  private void crash() throws Exception {
    assertThat(node.wiring.runtime.processes.kill(VM)).isEmpty();
    stop();
  }

  /** Runs the action when the task logs a line with this text. */
  private static BackupLog at(String text, Callable<?> action) {
    return new BackupLog() {
      @Override
      public void line(String line) {
        super.line(line);
        if (line.contains(text)) {
          assertThatCode(action::call).doesNotThrowAnyException();
        }
      }
    };
  }

  private void take(long bytesPerSecond, Optional<BackupOptions.Restart> restart, Progress log)
      throws Exception {
    take("ds", bytesPerSecond, restart, false, log);
  }

  private void take(
      String storage,
      long bytesPerSecond,
      Optional<BackupOptions.Restart> restart,
      boolean fullRead,
      Progress log)
      throws Exception {
    node.guests
        .backups()
        .take(
            VM,
            new BackupOptions(
                new StorageId(storage),
                "",
                bytesPerSecond,
                FileBackupOptions.DEFAULT,
                Optional.empty(),
                BackupOptions.PointInTime.PLAIN,
                ArchiveFormat.TAR,
                restart,
                fullRead),
            LocalDateTime.of(2026, 12, 19, 18, 0, 8),
            log);
  }

  @Test
  void qcow2KeepsItsBitmapAcrossStopsAndRawIsSkippedOnlyWhileUntouched() throws Exception {
    backedUpRunning("format=qcow2", "format=raw");
    node.guestWrites(VM, "scsi0", "-P 2 12M 4k");
    stop();
    assertThat(backUp()).contains(changed(1), "scsi1: reading the whole disk");
    assertThat(backUp()).contains(changed(0), "scsi1: incremental: 0 of");
    node.io(VM, "scsi0", "write -P 3 30M 4k");
    node.io(VM, "scsi1", "write -P 3 30M 4k");
    assertThat(backUp()).contains(changed(1), "scsi1: reading the whole disk");
  }

  @Test
  void writesAfterThePointInTimeOfStopModeBelongToTheNextBackup() throws Exception {
    create("format=qcow2");
    set(
        Map.of(
            "bios",
            "ovmf",
            "memory",
            "64",
            "freeze",
            "1",
            "efidisk0",
            "store:1,efitype=4m,format=qcow2",
            "tpmstate0",
            "store:1,version=v2.0"));
    backUp();
    node.io(VM, "scsi0", "write -P 2 0 4k");
    byte[] before = content("scsi0");
    byte[] tpm = content("tpmstate0");
    BackupLog log =
        at(
            "scsi0: incremental",
            () -> {
              node.guestWrites(VM, "scsi0", "-P 3 0 8M");
              return true;
            });
    take(
        0,
        Optional.of(beforeRun -> {
          node.guests
              .driver()
              .start(
                  VM,
                  StartOptions.DEFAULT.withIgnoreLock(true).withBeforeRun(beforeRun),
                  Progress.SILENT);
          return true;
        }),
        log);
    requireStored("scsi0", before);
    requireStored("tpmstate0", tpm);
    assertThat(backUp()).contains(changed(2));
  }

  @Test
  void aTemplateIsNeitherWrittenNorReadTwice() throws Exception {
    create("format=qcow2");
    backUp();
    node.guests.clones().template(VM, Progress.SILENT);
    var modified = Files.getLastModifiedTime(node.file(VM, "scsi0"));
    backUp();
    assertThat(backUp()).contains(changed(0));
    assertThat(Files.getLastModifiedTime(node.file(VM, "scsi0"))).isEqualTo(modified);
    node.guests.driver().destroy(VM, true, false, Progress.SILENT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "rollback", "swap", "restore", "move", "pruned"})
  void anUntrustedBitmapIsNotUsed(String event) throws Exception {
    create("format=qcow2", "format=qcow2");
    if (event.equals("rollback")) {
      node.guests.snapshots().take(VM, "old", "", Progress.SILENT);
    }
    Path first = node.backUp(VM, "ds", Progress.SILENT);
    node.io(VM, "scsi0", "write -P 2 16M 4k");
    node.backUp(VM, "ds", Progress.SILENT);
    switch (event) {
      case "crash" -> {
        start();
        crash();
      }
      case "rollback" -> node.guests.snapshots().rollback(VM, "old", Progress.SILENT);
      case "swap" ->
          node.wiring.runtime.store.write(
              VM,
              node.guests
                  .config(VM)
                  .with("scsi0", node.option(VM, "scsi1"))
                  .with("scsi1", node.option(VM, "scsi0")));
      case "move" -> {
        start();
        node.guests
            .disks()
            .move(
                new DiskOperations.Move(
                    VM, "scsi0", new StorageId("store"), Optional.of(DiskFormat.RAW), true, 0),
                Optional.empty(),
                Progress.SILENT);
      }
      case "restore" -> node.restore(first, VM);
      default -> {
        node.backUp(VM, "ds", Progress.SILENT);
        store.remove(newest().id());
        store.remove(newest().id());
      }
    }
    assertThat(backUp()).contains(NO_BITMAP);
    assertThat(backUp()).contains(changed(0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDiskCanBeResizedAfterACrash(boolean running) throws Exception {
    create("format=qcow2");
    backUp();
    start();
    crash();
    if (running) {
      start();
    }
    node.guests.disks().resize(VM, "scsi0", "+1M", Optional.empty(), false, Progress.SILENT);
    assertThat(backUp()).contains(WHOLE + "its size has changed");
  }

  @Test
  void eachDatastoreHasItsOwnBitmap() throws Exception {
    addDatastore("second");
    backedUpRunning("format=raw");
    node.guestWrites(VM, "scsi0", "-P 2 12M 4k");
    node.backUp(VM, "second", Progress.SILENT);
    node.backUp(VM, "second", Progress.SILENT);
    node.backUp(VM);
    assertThat(backUp()).contains(changed(1));
  }

  @Test
  void whatTheDatastoreHasLostIsReadAgain() throws Exception {
    backedUpRunning("format=raw");
    Files.delete(store.chunkFile(newest().index(INDEX).digest(2)));
    assertThat(backUp()).contains(changed(0), "are read again: 1");
    Files.writeString(store.directory(newest().id()).resolve(INDEX), "damaged");
    assertThat(backUp()).contains(WHOLE + "cannot read the previous backup");
    Files.writeString(store.directory(newest().id()).resolve(Manifest.FILE), "damaged");
    assertThat(backUp()).as("its owner is unknown, so it is no base").contains(WHOLE);
  }

  /** Adds a backup with the newest one's disk and attributes, and with these. */
  private void repeatNewest(Datastore into, Map<String, String> attributes) throws IOException {
    try (BackupWriter writer = into.begin()) {
      ChunkIndex index = newest().index(INDEX);
      for (int chunk = 0; chunk < index.count(); chunk++) {
        assertThat(writer.reuse(index.digest(chunk))).isTrue();
      }
      writer.addIndex(INDEX, index);
      newest().manifest().attributes().forEach(writer::attribute);
      attributes.forEach(writer::attribute);
      writer.commit(newest().id());
    }
  }

  @Test
  void everythingIsReadPeriodicallyAndAfterAChangeOfTheKey() throws Exception {
    create("format=raw");
    backUp();
    repeatNewest(store, Map.of("increments.scsi0", "28"));
    assertThat(backUp()).contains(changed(0));
    assertThat(backUp()).contains(WHOLE + "one in 30");
    assertThat(backUp()).contains(changed(0));
    repeatNewest(Datastore.open(store.root(), Optional.of(DatastoreKey.generate())), Map.of());
    assertThat(backUp()).contains(WHOLE + "the encryption key has changed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"scsi0", "scsi1"})
  void aWriteBehindQemusBackIsFoundAndAllDisksAreRead(String key) throws Exception {
    backedUpRunning("format=raw", "format=raw");
    writeBehindQemusBack(key);
    assertThat(backUp()).contains(WHOLE, "scsi1: reading the whole disk");
    assertThat(newest().manifest().attributes()).containsEntry("bitmap-mismatch", key);
    store.remove(newest().id()); // as if that backup had failed
    assertThat(backUp()).doesNotContain("incremental");
    assertThat(backUp()).contains(changed(0));
    assertThat(newest().manifest().attributes()).doesNotContainKey("bitmap-mismatch");
  }

  @Test
  void aStoppedTaskLeavesNothingAndLosesNoChange() throws Exception {
    backedUpRunning("format=raw,iothread=1");
    Set<String> nodes = blocks().nodes();
    node.guestWrites(VM, "scsi0", "-P 2 12M 8M");
    FutureTask<Boolean> slow =
        new FutureTask<>(() -> {
          take(64 << 10, Optional.empty(), Progress.SILENT);
          return true;
        });
    Thread task = Thread.ofVirtual().start(slow);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !blocks().jobs().isEmpty());
    assertThat(blocks().execute("query-block-jobs", Map.of()).at("/0/speed").asLong())
        .isEqualTo(64 << 10);
    task.interrupt();
    assertThatThrownBy(slow::get).isInstanceOf(ExecutionException.class);

    assertThat(blocks().nodes()).isEqualTo(nodes);
    assertThat(store.list()).hasSize(1);
    assertThat(store.writers()).isEmpty();
    assertThat(backUp()).contains(changed(2));
  }

  @Test
  void aFullDatastoreFailsOnlyTheBackup() throws Exception {
    Datastore.create(targets.tmpfs(store.root(), 4));
    backedUpRunning("format=raw,iothread=1");
    node.guestWrites(VM, "scsi0", "-P 2 12M 8M");
    Path filler = store.root().resolve("filler");
    BackupLog log =
        at(
            "incremental",
            () ->
                assertThatThrownBy(() -> Files.write(filler, new byte[8 << 20]))
                    .isInstanceOf(IOException.class));
    assertThatThrownBy(() -> node.backUp(VM, "ds", log)).hasMessageContaining("is full");

    assertThat(store.list()).hasSize(1);
    node.guestWrites(VM, "scsi0", "-P 3 24M 4k");
    Files.delete(filler);
    assertThat(backUp()).contains(changed(3));
  }

  @Test
  void hibernationAndSnapshotsKeepTheBitmapUntilARollback() throws Exception {
    backedUpRunning("format=qcow2");
    node.guestWrites(VM, "scsi0", "-P 2 12M 4k");
    node.guests.snapshots().take(VM, "awake", "", true, Progress.SILENT);
    node.guestWrites(VM, "scsi0", "-P 2 16M 4k");
    node.guests.driver().hibernate(VM, Optional.empty(), Progress.SILENT);
    start();
    node.guestWrites(VM, "scsi0", "-P 2 20M 4k");
    assertThat(backUp()).contains(changed(3));
    node.guests.snapshots().rollback(VM, "awake", Progress.SILENT);
    start();
    assertThat(backUp()).contains(NO_BITMAP);
  }

  @ParameterizedTest
  @ValueSource(strings = {"virtio0", "scsi0"})
  void busyGuestsWithAnIoThreadLoseNoWrite(String key) throws Exception {
    create();
    set(Map.of(key, "store:0.03125,format=qcow2,iothread=1", "boot", "order=" + key));
    // A boot sector that keeps writing a counter to scattered sectors of the first 8 MiB (int 13h).
    HexFormat hex = HexFormat.of();
    ByteBuffer sector =
        ByteBuffer.allocate(512)
            .put(
                hex.parseHex(
                    "31c08ed8ff06007ea1007e69c003100c0180e43fa3387cbe307cb80043b280cd13ebe1"))
            .put(0x30, hex.parseHex("10000100007e"))
            .putShort(510, (short) 0x55aa);
    node.io(VM, key, "write -s " + Files.write(dir.resolve("boot"), sector.array()) + " 0 512");
    start();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            blocks().execute("query-blockstats", Map.of()).findValues("wr_operations").stream()
                .anyMatch(writes -> writes.asLong() > 10));
    BackupLog log = new BackupLog();
    for (int round = 0; round < 10; round++) {
      node.backUp(VM, "ds", log);
    }
    stop();
    assertThat(log.warnings).isEmpty();
    assertThat(backUp()).contains(key + ": incremental: 2 of 8");
  }

  @Test
  void notesThatLookLikeAHintAreRestored() throws Exception {
    create("format=qcow2");
    set(Map.of("description", "qmdump#map:none"));
    node.restore(node.backUp(VM, "ds", Progress.SILENT), VM);
    assertThat(node.guests.config(VM).description()).contains("qmdump#map:none");
    node.io(VM, "scsi0", "read -P 100 0 9M");
  }

  @Test
  void sharedDrivesAreAlwaysReadInFull() throws Exception {
    create("shared=1", "format=raw");
    backUp();
    assertThat(backUp()).contains(WHOLE + "it is shared", "scsi1: incremental");
  }

  @Test
  void aDisabledBitmapIsNotUsed() throws Exception {
    backedUpRunning("format=qcow2");
    String own = blocks().own("scsi0");
    for (String name : new Bitmaps(blocks()).of(own, true)) {
      blocks().execute("block-dirty-bitmap-disable", Map.of("node", own, "name", name));
    }
    node.guestWrites(VM, "scsi0", "-P 2 12M 4k");
    assertThat(backUp()).contains(NO_BITMAP);
    assertThat(backUp()).contains(changed(0));
  }

  /** Changes every chunk of a raw disk, so that any sample finds it. The file's time stays. */
  private void writeBehindQemusBack(String key) throws IOException {
    Path file = node.file(VM, key);
    var modified = Files.getLastModifiedTime(file);
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      for (long at = 0; at < disk.length(); at += ChunkIndex.CHUNK_BYTES) {
        disk.seek(at);
        disk.write(9);
      }
      disk.getFD().sync();
    }
    Files.setLastModifiedTime(file, modified);
  }

  private BackupLog backUpTo(String storage) throws Exception {
    BackupLog log = new BackupLog();
    node.backUp(VM, storage, log);
    return log;
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "stopped", "failing"})
  void aMissedWriteEndsTheTrackingForOtherDatastores(String variant) throws Exception {
    addDatastore("second");
    create("format=raw");
    if (!variant.equals("stopped")) {
      start();
    }
    backUpTo("second");
    backUp();
    writeBehindQemusBack("scsi0");
    if (variant.equals("failing")) {
      BackupLog dying =
          new BackupLog() {
            @Override
            public void warn(String text) {
              throw new IllegalStateException(text);
            }
          };
      assertThatThrownBy(() -> node.backUp(VM, "second", dying))
          .hasMessageContaining("no write was tracked");
    } else {
      assertThat(backUpTo("second").warnings).hasSize(1);
    }
    assertThat(backUp()).contains(WHOLE).doesNotContain("incremental");
    assertThat(backUp()).contains(changed(0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDiskThatWasShrunkAndGrownAgainIsReadInFull(boolean rescan) throws Exception {
    create("format=qcow2", "format=qcow2");
    backUp();
    String file = node.file(VM, "scsi0").toString();
    FailingTargets.run("qemu-img", "resize", "--shrink", file, "4M");
    if (rescan) {
      node.guests.disks().rescan(Optional.of(VM), _ -> true, false, Progress.SILENT);
      FailingTargets.run("qemu-img", "resize", file, "32M");
    } else {
      node.guests.disks().resize(VM, "scsi0", "32M", Optional.empty(), false, Progress.SILENT);
    }
    BackupLog log = backUpTo("ds");
    requireStored("scsi0", content("scsi0"));
    assertThat(log.warnings).isEmpty();
    assertThat(String.join("\n", log.lines)).contains(WHOLE, "scsi1: incremental");
    assertThat(backUp()).contains(changed(0));
  }

  @Test
  void aDiscardDuringABackupReachesTheDiskAndTheNextBackup() throws Exception {
    backedUpRunning("format=raw");
    node.guestWrites(VM, "scsi0", "-P 2 4M 4k");
    byte[] before = content("scsi0");
    String discard = "qemu-io -d /machine/peripheral/scsi0 \"discard 4M 4M\"";
    node.backUp(VM, "ds", at("incremental", () -> node.guests.machines().monitor(VM, discard)));
    requireStored("scsi0", before);
    assertThat(Arrays.mismatch(content("scsi0"), 4 << 20, 8 << 20, new byte[4 << 20], 0, 4 << 20))
        .isEqualTo(-1);
    assertThat(backUp()).contains(changed(1));
  }

  @Test
  void aBackupSaysThatQemuHasExited() throws Exception {
    backedUpRunning("format=raw");
    BackupLog log = at("incremental", () -> node.wiring.runtime.processes.kill(VM));
    assertThatThrownBy(() -> node.backUp(VM, "ds", log))
        .hasMessageContaining("its QEMU process exited during the backup");
    assertThat(store.list()).hasSize(1);
  }

  @Test
  void qemusWarningAboutTheBackupTargetIsNotPartOfACrashReport() throws Exception {
    create("format=raw");
    start();
    Path socket = blocks().beside("qmp");
    QemuOutput output = new QemuOutput(new RunFiles(socket.resolveSibling("").toString()));
    output.capture(VM, node.wiring.runtime.processes.find(VM).orElseThrow());
    backUp();
    assertThat(output.lastLines(VM)).contains(List.of());
  }

  private List<Boolean> suspectIn(String storage) throws IOException {
    return node.wiring.runtime.storages.stored(new StorageId(storage)).list(Content.BACKUP).stream()
        .map(file -> file.details().suspect().isPresent())
        .toList();
  }

  @Test
  void theBackupsSinceTheLastFullReadAreSuspectEverywhere() throws Exception {
    Datastore second = addDatastore("second");
    Datastore copies = addDatastore("copies");
    backedUpRunning("format=raw");
    backUp();
    stop();
    start();
    assertThat(backUp()).contains(NO_BITMAP);
    backUpTo("second");
    Path spoiled = node.backUp(VM, "ds", Progress.SILENT);
    backUpTo("second");
    Sync.run(store, copies, _ -> true, false, _ -> {});
    writeBehindQemusBack("scsi0");

    Path away = Files.move(second.root(), dir.resolve("away"));
    assertThat(backUpTo("ds").warnings).hasSize(1);
    Files.move(away, second.root());
    store.remove(newest().id());
    backUp();
    backUp();
    assertThat(backUpTo("second").warnings).as("it is known already").isEmpty();

    assertThat(suspectIn("ds")).containsExactly(false, false, false, true, false, false);
    assertThat(suspectIn("second")).containsExactly(false, true, false);
    assertThat(suspectIn("copies")).containsExactly(false, false, false, true);
    stop();
    assertThat(node.restore(spoiled, VM).warnings)
        .singleElement()
        .asString()
        .contains("is suspect");
    assertThat(node.restore(store.directory(newest().id()), VM).warnings).isEmpty();
    node.guests.driver().destroy(VM, true, false, Progress.SILENT);
    assertThat(suspectIn("second")).containsExactly(false, true, false);

    Sync.run(store, copies, _ -> true, false, _ -> {});
    Files.delete(dir.resolve("pve/priv/quorate-change-tracking/" + VM)); // as in another cluster
    assertThat(suspectIn("copies")).containsExactly(false, false, false, true, false, false);
  }

  @Test
  void aFullReadFindsASmallWriteAndResetsOtherDatastores() throws Exception {
    addDatastore("second");
    backedUpRunning("format=raw");
    backUp();
    backUpTo("second");
    Files.write(
        node.file(VM, "scsi0"), new byte[] {9}, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    BackupLog log = new BackupLog();
    take("ds", 0, Optional.empty(), true, log);
    requireStored("scsi0", content("scsi0"));
    assertThat(log.lines).contains(WHOLE + "a full read was requested");
    assertThat(log.warnings).hasSize(1);
    assertThat(suspectIn("ds")).containsExactly(false, true, false);
    assertThat(backUpTo("second").lines).anyMatch(line -> line.startsWith(WHOLE));
    assertThat(backUp()).contains(changed(0));
  }

  @Test
  void aFullReadToAnArchiveResetsTheBitmapInAQcow2Image() throws Exception {
    create("format=qcow2");
    backUp();
    take("store", 0, Optional.empty(), true, Progress.SILENT);
    start();
    assertThat(backUp()).contains(WHOLE + "its change tracking was reset");
    assertThat(backUp()).contains(changed(0));
    assertThat(suspectIn("ds")).containsOnly(false);
    stop();
    node.guests.driver().destroy(VM, true, false, Progress.SILENT);
    assertThat(dir.resolve("pve/priv/quorate-change-tracking")).isEmptyDirectory();
  }

  @Test
  void aMismatchThatCouldNotBeRecordedIsRecordedByTheNextBackup() throws Exception {
    backedUpRunning("format=raw");
    backUp();
    writeBehindQemusBack("scsi0");
    Path obstacle =
        Files.createDirectories(dir.resolve("pve/priv")).resolve("quorate-change-tracking");
    BackupLog log = at("incremental", () -> Files.createFile(obstacle));
    assertThatThrownBy(() -> node.backUp(VM, "ds", log)).hasMessageContaining("--full-read 1");
    Files.delete(obstacle);
    assertThat(backUp()).contains(WHOLE + "the change tracking of this guest has missed a write");
    assertThat(suspectIn("ds")).containsExactly(false, true, false);
  }
}
