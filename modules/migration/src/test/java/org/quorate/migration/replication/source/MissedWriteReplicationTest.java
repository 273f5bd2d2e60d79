package org.quorate.migration.replication.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.backup.BackupOptions;
import org.quorate.datastore.Datastore;
import org.quorate.guest.BackupLog;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Program;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.tracking.ChangeTracking;
import org.quorate.testing.Suite;
import org.quorate.tree.replication.ReplicaState;

/** A replica gets the writes that its dirty bitmap is known to lack. */
@Tag(Suite.GUESTS)
class MissedWriteReplicationTest extends ReplicaScenario {
  private String nameOf(String key) throws Exception {
    return source.config(VM).get(key).orElseThrow().replaceAll(".*/|,.*", "");
  }

  private void addDatastore() throws Exception {
    Path root = Files.createDirectory(dir.resolve("ds"));
    Datastore.create(root);
    Files.writeString(
        dir.resolve("pve/node1.cfg"),
        "\ndatastore: ds\n\tpath " + root + "\n",
        StandardOpenOption.APPEND);
  }

  private BackupLog backUp() throws Exception {
    BackupLog log = new BackupLog();
    source
        .backups()
        .take(
            VM,
            new BackupOptions(new StorageId("ds"), "", 0),
            LocalDateTime.of(2026, 12, 19, 18, 0),
            log);
    return log;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteThatABackupHasFoundReachesTheReplica(boolean running) throws Exception {
    addDatastore();
    set(source, "scsi1", "own:0.00390625,format=raw");
    Path disk = file(NODE1, nameOf("scsi1"));
    if (running) {
      source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    }
    copy(source, NODE2);
    backUp();
    var modified = Files.getLastModifiedTime(disk);
    Files.write(disk, new byte[] {9}, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    Files.setLastModifiedTime(disk, modified);

    assertThat(backUp().warnings).hasSize(1);
    assertThat(replicaOn(NODE2)).contains("scsi1 is suspect");
    assertThat(replica().isOutdated()).as("it is synced at once").isTrue();
    copy(source, NODE2);
    assertThat(replicaOn(NODE2)).isEqualTo("OK");

    holds(file(NODE2, nameOf("scsi1")), "-P 9 0 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteOfAnotherGuestReachesTheReplica(boolean detaches) throws Exception {
    set(source, "scsi1", "own:0.00390625,format=raw");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    Path other = dir.resolve("pve/nodes/node1/qemu-server/101.conf");
    Files.writeString(other, "scsi0: own:100/" + nameOf("scsi1") + ",shared=1\n");
    copy(source, NODE2);

    Files.write(
        file(NODE1, nameOf("scsi1")),
        new byte[] {9},
        StandardOpenOption.WRITE,
        StandardOpenOption.SYNC);
    if (detaches) {
      Files.delete(other);
    }
    copy(source, NODE2);

    holds(file(NODE2, nameOf("scsi1")), "-P 9 0 1");
  }

  @Test
  void aWriteOfAnotherGuestThatOnlyABackupHasSeenReachesTheReplica() throws Exception {
    addDatastore();
    set(source, "scsi1", "own:0.00390625,format=raw");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    copy(source, NODE2);

    Path other = writeAsAnotherGuest();
    backUp();
    Files.delete(other);
    copy(source, NODE2);

    holds(file(NODE2, nameOf("scsi1")), "-P 9 0 1");
    assertThat(sync()).noneMatch(line -> line.contains("whole disk"));
  }

  @Test
  void aWriteOfAnotherGuestThatOnlyASyncHasSeenReachesTheBackup() throws Exception {
    addDatastore();
    set(source, "scsi1", "own:0.00390625,format=raw");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    backUp();

    Path other = writeAsAnotherGuest();
    copy(source, NODE2);
    Files.delete(other);
    BackupLog log = backUp();

    assertThat(log.lines)
        .anyMatch(line -> line.startsWith("scsi1") && line.contains("resized or shared"));
    assertThat(log.warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGuestThatHadTheDiskOnlyBetweenTwoCopiesEndsItsTracking(boolean byPath) throws Exception {
    addDatastore();
    set(source, "scsi1", "own:0.00390625,format=raw");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    copy(source, NODE2);
    backUp();
    Path disk = file(NODE1, nameOf("scsi1"));
    VmId rescue = new VmId(101);
    String volume = byPath ? disk.toString() : "own:100/" + nameOf("scsi1");
    source.configs().create(rescue, source.configs().parse("scsi0: " + volume + ",shared=1\n"));
    Files.write(disk, new byte[] {9}, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    source.configs().delete(rescue);

    BackupLog log = backUp();
    copy(source, NODE2);

    assertThat(log.lines)
        .anyMatch(line -> line.startsWith("scsi1") && line.contains("resized or shared"));
    assertThat(log.warnings).isEmpty();
    holds(file(NODE2, nameOf("scsi1")), "-P 9 0 1");
    assertThat(sync()).noneMatch(line -> line.contains("whole disk"));
  }

  @Test
  void theStartOfAGuestThatWasGivenTheDiskByHandEndsItsTracking() throws Exception {
    set(source, "scsi1", "own:0.00390625,format=raw");
    copy(source, NODE2);
    assertThat(replica().current()).isTrue();
    Path other = dir.resolve("pve/nodes/node1/qemu-server/101.conf");
    Files.writeString(
        other, "memory: 32\nkvm: 0\nvga: none\nscsi0: own:100/" + nameOf("scsi1") + ",shared=1\n");

    source.driver().start(new VmId(101), StartOptions.DEFAULT, Progress.SILENT);
    try {
      assertThat(replica().current()).isFalse();
      // A new file stands for a device, which has no image locks.
      Path disk = file(NODE1, nameOf("scsi1"));
      Files.move(
          Files.copy(disk, dir.resolve("unlocked")), disk, StandardCopyOption.REPLACE_EXISTING);
      copy(source, NODE2);
      assertThat(replica().current()).as("while the other guest runs").isFalse();
    } finally {
      source.driver().stop(new VmId(101), false, Progress.SILENT);
    }
  }

  private ReplicaState replica() throws Exception {
    return source
        .replication()
        .catalogs()
        .lookup()
        .of(VM, NODE1)
        .orElseThrow()
        .on(NODE2)
        .orElseThrow();
  }

  /** Returns the configuration of the other guest. */
  private Path writeAsAnotherGuest() throws Exception {
    Path other = dir.resolve("pve/nodes/node1/qemu-server/101.conf");
    Files.writeString(other, "scsi0: own:100/" + nameOf("scsi1") + ",shared=1\n");
    Files.write(
        file(NODE1, nameOf("scsi1")),
        new byte[] {9},
        StandardOpenOption.WRITE,
        StandardOpenOption.SYNC);
    return other;
  }

  @Test
  void aDiskThatWasShrunkAndGrownAgainIsSentInFull() throws Exception {
    set(source, "scsi1", "own:0.00390625,format=qcow2");
    Path disk = file(NODE1, nameOf("scsi1"));
    fill(disk, "-P 7 0 4M");
    copy(source, NODE2);
    Program.Result shrunk =
        Program.run(List.of("qemu-img", "resize", "--shrink", disk.toString(), "1M"), LIMIT);
    assertThat(shrunk.exitCode()).as(shrunk.errors()).isZero();
    source.disks().resize(VM, "scsi1", "4M", Optional.empty(), false, progress);

    copy(source, NODE2);

    holds(file(NODE2, nameOf("scsi1")), "-P 7 0 1M", "-P 0 1M 3M");
  }

  @Test
  void onlyTheNextSyncAfterAResetIsFullAndNoneAfterAGrowth() throws Exception {
    set(source, "scsi1", "own:0.00390625,format=qcow2");
    copy(source, NODE2);
    new ChangeTracking(dir.resolve("pve")).reset(VM);
    assertThat(sync()).contains("scsi1: sending the whole disk: its change tracking was reset");
    source.disks().resize(VM, "scsi1", "+1M", Optional.empty(), false, progress);
    assertThat(sync()).noneMatch(line -> line.contains("whole disk"));
  }

  private List<String> sync() throws Exception {
    BackupLog log = new BackupLog();
    assertThat(source.replication().copy(VM, 0, NODE2, 0, Optional.empty(), log)).isPresent();
    return log.lines;
  }
}
