package org.quorate.api.history;

import org.quorate.datastore.format.Manifest;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import org.quorate.backup.vm.chunks.DatastoreWorkers;
import org.quorate.cluster.restore.ConfigCopies;
import org.quorate.cluster.restore.ConfigStream;
import org.quorate.cluster.restore.SavedFiles;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Chunker;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StallGuard;
import org.quorate.datastore.StoredBackup;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Writes and reads the cluster's configuration as a backup in a datastore. */
public record ConfigBackups(ConfigCopies copies, Storages storages) {
  private static final String INDEX = "etc-pve.didx";

  public VolumeId take(StorageId storage, Progress log) throws IOException {
    try (DatastoreWorkers workers = new DatastoreWorkers(storage)) {
      return take(storage, workers, log);
    }
  }

  private VolumeId take(StorageId storage, DatastoreWorkers workers, Progress log)
      throws IOException {
    StallGuard guard = workers.guard();
    Datastore store = guard.call(() -> storages.datastores().openForWriting(storage));
    storages.datastores().configurationTargets().add(storage, log);
    ConfigCopies.Current config = copies.current(store.key().isPresent());
    if (store.key().isEmpty()) {
      log.line(
          "storage '"
              + storage
              + "' is not encrypted, so the backup omits the cluster's keys and passwords");
    }
    BackupWriter writer = guard.call(() -> workers.begin(store));
    if (store.key().isEmpty()) {
      writer.attribute(Manifest.WITHOUT_SECRETS, "1");
    }
    guard.run(() -> writer.addIndex(INDEX, Chunker.store(config.stream(), writer)));
    BackupId name =
        new BackupId(
            BackupId.HOST,
            BackupId.hostId(config.name()),
            copies.clock().instant().truncatedTo(ChronoUnit.SECONDS));
    return VolumeId.of(storage, guard.call(() -> writer.commit(name)));
  }

  /** Whether the text names a backup instead of a file. */
  public static boolean isVolume(String text) {
    return text.matches("[\\w.-]+:backup/.*");
  }

  SavedFiles read(VolumeId volume) throws IOException {
    StoredBackup backup =
        storages
            .datastores()
            .backup(volume)
            .filter(found -> found.file(INDEX).isPresent())
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "config-backup.other-type",
                        "'{volume}' is not a backup of a cluster's configuration: choose one with the format cluster-config in 'pvesm list {storage}'",
                        volume,
                        volume.storage())));
    try (IndexReader reader = backup.reader(backup.index(INDEX))) {
      return ConfigStream.decode(reader.stream(0, reader.index().bytes()), volume.storage());
    }
  }
}
