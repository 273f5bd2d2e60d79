package org.quorate.backup.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.backup.container.stored.TreeBackup;
import org.quorate.backup.scratch.BackupHost;
import org.quorate.container.config.IdMap;
import org.quorate.container.rootfs.TreeWalk;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.StallGuard;
import org.quorate.datastore.Verification;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.storage.Retention;
import org.quorate.storage.VolumeId;
import org.quorate.storage.archive.BackupArchive;
import org.quorate.storage.node.BackupPruning;

/** An intact backup that a restore refuses fails its verification, and displaces no other. */
class RestoreChecksTest {
  private static final String CONTAINER = "rootfs: disks:200/vm-200-disk-0.raw,size=1G\n";

  @TempDir private Path directory;
  private BackupHost host;
  private Path dump;

  @BeforeEach
  void aDatastoreAndADirectory() throws IOException {
    host = new BackupHost(directory);
    dump = Files.createDirectories(directory.resolve("nas/dump"));
    Files.writeString(
        directory.resolve("pve/storage.cfg"),
        "\ndir: nas\n\tpath " + directory + "/nas\n\tcontent backup\n",
        StandardOpenOption.APPEND);
  }

  private List<String> keptByKeepLast(String storage) throws IOException {
    return new BackupPruning(host.storages, new StorageId(storage))
            .mark(Retention.parse("keep-last=1"), Optional.empty(), Optional.empty(), _ -> true)
            .entrySet()
            .stream()
            .filter(mark -> mark.getValue().equals("keep"))
            .map(mark -> mark.getKey().id().name())
            .toList();
  }

  private void requireOnlyTheNewestDamaged(String reason) throws IOException {
    assertThat(keptByKeepLast("ds")).hasSize(1);
    assertThat(Verification.all(host.store, RestoreChecks::run, _ -> {}).damaged())
        .singleElement()
        .satisfies(failure -> {
          assertThat(failure.backup()).isEqualTo(host.store.list().getLast().toString());
          assertThat(failure.reason().text()).contains(reason);
        });
    assertThat(keptByKeepLast("ds")).hasSize(2);
  }

  @Test
  void aVmInADatastore() throws IOException {
    host.backUp("memory: 16\n", Map.of());
    host.backUp("#qmdump#map:scsi0:drive-scsi0:disks:raw:\n", Map.of());
    requireOnlyTheNewestDamaged("names a disk that it lacks");
  }

  @Test
  void aContainerInADatastore() throws Exception {
    Path root = Files.createDirectory(directory.resolve("root"));
    Instant time = Instant.ofEpochSecond(1_700_000_000);
    for (String config : List.of(CONTAINER, CONTAINER + "memory: plenty\n")) {
      try (BackupWriter writer = host.store.begin()) {
        writer.addBlob("pct.conf.blob", config.getBytes(UTF_8));
        host.owner().attributes().forEach(writer::attribute);
        BackupId name = new BackupId("ct", "200", time);
        TreeBackup tree =
            new TreeBackup(
                host.store,
                writer,
                StallGuard.NONE,
                name,
                host.storages.datastores().tracking(new StorageId("ds"), name),
                Progress.SILENT);
        tree.pass(
            new TreeWalk.Scope(root, IdMap.PRIVILEGED, List.of(), List.of(), directory),
            time,
            0,
            () -> {},
            Progress.SILENT);
        tree.commit(_ -> {});
      }
    }
    requireOnlyTheNewestDamaged("memory");
  }

  private Path vmArchive(int day, String config) throws IOException {
    Path file = dump.resolve("vzdump-qemu-100-2024_01_0" + day + "-00_00_00.tar");
    Files.deleteIfExists(file);
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      BackupArchive.Writer writer = new BackupArchive.Writer(channel, 0);
      writer.config(config);
      writer.finish(_ -> _ -> {});
    }
    Files.writeString(Path.of(file + ".owner"), host.owner().text());
    return file;
  }

  @Test
  void aVmArchiveUntilItIsReplacedAndVerified() throws Exception {
    vmArchive(1, "memory: 16\n");
    Path newest = vmArchive(2, "scsi0: none\n");
    assertThatThrownBy(() -> RestoreChecks.verify(newest, Progress.SILENT))
        .hasMessageContaining("scsi0");
    assertThat(keptByKeepLast("nas")).hasSize(2);

    RestoreChecks.verify(vmArchive(2, "memory: 16\n"), Progress.SILENT);
    assertThat(keptByKeepLast("nas")).containsExactly("backup/" + newest.getFileName());
  }

  private Path containerArchive(int day, String config) throws Exception {
    Path file = dump.resolve("vzdump-lxc-200-2024_01_0" + day + "-00_00_00.tar");
    Files.writeString(
        Files.createDirectories(directory.resolve("etc/vzdump")).resolve("pct.conf"), config);
    host.bash("tar -cf " + file + " ./etc/vzdump/pct.conf");
    Files.writeString(Path.of(file + ".owner"), host.owner().text());
    return file;
  }

  @Test
  void aContainerArchiveWhoseMarkIsRemovedWithIt() throws Exception {
    Path older = containerArchive(1, CONTAINER);
    Path newest = containerArchive(2, CONTAINER + "memory: plenty\n");
    RestoreChecks.verify(older, Progress.SILENT);
    assertThatThrownBy(() -> RestoreChecks.verify(newest, Progress.SILENT))
        .hasMessageContaining("memory");
    assertThat(keptByKeepLast("nas")).hasSize(2);

    host.storages
        .stored(new StorageId("nas"))
        .delete(VolumeId.parse("nas:backup/" + newest.getFileName()));
    assertThat(dump.toFile().list())
        .containsExactlyInAnyOrder(older.getFileName().toString(), older.getFileName() + ".owner");
  }
}
