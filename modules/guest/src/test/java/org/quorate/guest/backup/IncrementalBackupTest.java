package org.quorate.guest.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.Index;
import org.quorate.guest.BackupLog;
import org.quorate.guest.StartOptions;
import org.quorate.guest.blocks.Bitmaps;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.guest.blocks.FailingTargets;
import org.quorate.guest.config.Drive;
import org.quorate.guest.replication.SyncBase;
import org.quorate.guest.replication.SyncPoint;
import org.quorate.model.ByteSize;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;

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
      stop();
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
    Index index = newest().index("drive-" + key + ".img.fidx");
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
    String ofReplication = SyncBase.since(0, SyncPoint.of(1, 0));
    bitmaps.add(blocks().own("scsi0"), ofReplication, false);
    assertThat(backUp()).contains(WHOLE + "the datastore has no backup");

    node.guestWrites(VM, "scsi0", "-P 2 20479k 2k");
    node.guestWrites(VM, "scsi0", "-z -u 1M 1M");
    assertThat(backUp()).contains(changed(3), "scsi0: read " + ByteSize.text(16 << 20));
    assertThat(backUp()).contains(changed(0));

    assertThat(blocks().nodes()).isEqualTo(nodes);
    assertThat(bitmaps.of(blocks().own("scsi0"), true))
        .hasSize(3)
        .filteredOn(SyncBase::isOurs)
        .containsExactly(ofReplication);
  }
}
