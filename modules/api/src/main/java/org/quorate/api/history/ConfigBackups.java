package org.quorate.api.history;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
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
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations.Hold;
import org.quorate.tree.identity.ClusterIdentity;

/** Writes and reads the cluster's configuration as a backup in a datastore. */
public record ConfigBackups(ConfigCopies copies, Storages storages) {
  private static final String INDEX = "etc-pve.didx";
  private static final String CA = "pve-root-ca.pem";

  public VolumeId take(StorageId storage, Progress log) throws IOException {
    try (Hold held = storages.reservations().holdFiles(CurrentTask.upid(), storage);
        DatastoreWorkers workers = new DatastoreWorkers(storage)) {
      return take(storage, workers, log);
    }
  }

  private VolumeId take(StorageId storage, DatastoreWorkers workers, Progress log)
      throws IOException {
    StallGuard guard = workers.guard();
    Datastore store = guard.call(() -> storages.datastores().openForWriting(storage));
    storages.datastores().configurationTargets().add(storage, log);
    ConfigCopies.Current config = current(store.key().isPresent());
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
    StoredFiles files = guard.call(() -> storages.stored(storage));
    VolumeId wanted = VolumeId.of(storage, name);
    BackupOwner owner = guard.call(() -> storages.backupOwners().next(files, wanted)).owner();
    owner.attributes().forEach(writer::attribute);
    for (VolumeId earlier : guard.call(() -> files.groupNames(wanted))) {
      guard.run(() -> adopt(store, files, earlier, owner.cluster()));
    }
    return VolumeId.of(storage, guard.call(() -> writer.commit(name)));
  }

  /** With the cluster's identity, without which a rebuilt cluster would not own its backups. */
  private ConfigCopies.Current current(boolean withSecrets) throws IOException {
    ClusterIdentity identity = new ClusterIdentity(copies.etcPve());
    if (identity.read().isEmpty()) {
      var quorate = copies.current(withSecrets);
      var created = identity.require();
    }
    return copies.current(withSecrets);
  }

  /** A backup that names no owner is this cluster's if it has this cluster's CA. */
  private void adopt(Datastore store, StoredFiles files, VolumeId backup, String cluster)
      throws IOException {
    try {
      if (files.owner(backup).isEmpty()
          && decode(storages.datastores().backupToAttribute(backup), backup.storage())
              .hasSame(CA, copies.etcPve())) {
        BackupId id = backup.backupId().orElseThrow();
        BackupOwner owner = new BackupOwner(cluster, Optional.empty(), id.time().getEpochSecond());
        store.annotate(id, StoredBackup.OWNER, Optional.of(owner.text()));
      }
    } catch (DamagedData | InvalidInput | Refused unreadable) {
      // Its owner stays unknown, so it is never pruned.
    }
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
    return decode(backup, volume.storage());
  }

  private static SavedFiles decode(StoredBackup backup, StorageId storage) throws IOException {
    try (IndexReader reader = backup.reader(backup.index(INDEX))) {
      return ConfigStream.decode(reader.stream(0, reader.index().bytes()), storage);
    }
  }
}
