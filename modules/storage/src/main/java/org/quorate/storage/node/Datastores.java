package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.StoredBackup;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.mount.Mounts;

/** Opens the storages of type {@code datastore} on this node. */
public final class Datastores {
  private final Storages storages;
  private final Mounts mounts;
  private final NodeName node;

  Datastores(Storages storages, Mounts mounts, NodeName node) {
    this.storages = storages;
    this.mounts = mounts;
    this.node = node;
  }

  public boolean isDatastore(StorageId id) throws IOException {
    return storages.definition(id).has(StorageTrait.DEDUPLICATED);
  }

  /** With the storage's key, if it has one. */
  public Datastore open(StorageId id) throws IOException {
    if (!isDatastore(id)) {
      throw new InvalidInput(
          Message.of(
              "datastore.other-type",
              "storage '{storage}' is not a datastore: add one with 'pvesm add datastore'",
              id));
    }
    StorageDefinition definition = storages.definition(id);
    mounts.require(definition);
    return Datastore.open(definition.directory().normalize(), Optional.empty());
  }

  /** For adding backups: also refuses a read-only datastore, and a key that was never exported. */
  public Datastore openForWriting(StorageId id) throws IOException {
    Datastore store = open(id);
    store.requireWritable();
    return store;
  }

  /**
   * For work that reads no content and adds no backup, and thus also works if the key is missing.
   */
  public Datastore openWithoutKey(StorageId id) throws IOException {
    return open(id);
  }

  StoredFiles files(StorageDefinition storage) throws IOException {
    return new DatastoreFiles(this, storage, openWithoutKey(storage.id()), node);
  }

  /** Empty if the volume is of another kind. */
  public Optional<StoredBackup> backup(VolumeId volume) throws IOException {
    Optional<BackupId> id = volume.backupId();
    return id.isEmpty() ? Optional.empty() : Optional.of(open(volume.storage()).backup(id.get()));
  }

  /** The inverse of {@link Storages#path} for a backup in a datastore; empty for any other path. */
  public Optional<VolumeId> volumeAt(Path path) throws IOException {
    for (StorageDefinition storage : storages.config().storages()) {
      Path root = storage.directory().normalize();
      if (storage.has(StorageTrait.DEDUPLICATED)
          && storage.refusal(node).isEmpty()
          && path.startsWith(root)) {
        Optional<BackupId> id = BackupId.parse(root.relativize(path).toString());
        if (id.isPresent()) {
          return Optional.of(VolumeId.of(storage.id(), id.get()));
        }
      }
    }
    return Optional.empty();
  }
}
