package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.linux.process.Fsync;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.BackupDetails;
import org.quorate.storage.Content;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.ConfigurationTargets;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.mount.Mounts;
import org.quorate.storage.tracking.BackupTracking;
import org.quorate.storage.tracking.SuspectBackups;

/** Opens the storages of type {@code datastore} on this node. */
public final class Datastores {
  /**
   * Exists once a backup was encrypted, so that a storage that has lost its option writes no plain
   * ones.
   */
  private static final String ENCRYPTED = ".encrypted";

  private final Storages storages;
  private final DatastoreDirectories directories;
  private final KeyRing keys;
  private final NodeName node;

  Datastores(Storages storages, Mounts mounts, NodeName node, KeyRing keys) {
    this.storages = storages;
    this.directories = new DatastoreDirectories(storages, mounts, node);
    this.keys = keys;
    this.node = node;
  }

  public boolean isDatastore(StorageId id) throws IOException {
    return storages.definition(id).has(StorageTrait.DEDUPLICATED);
  }

  /** Returns the storage, unless it has another type. */
  public static StorageDefinition requireDatastore(StorageDefinition storage) {
    if (!storage.has(StorageTrait.DEDUPLICATED)) {
      throw new InvalidInput(
          Message.of(
              "datastore.other-type",
              "storage '{storage}' is not a datastore: add one with 'pvesm add datastore'",
              storage.id()));
    }
    return storage;
  }

  BackupOwners owners() {
    return storages.backupOwners();
  }

  public KeyRing keys() {
    return keys;
  }

  public ConfigurationTargets configurationTargets() {
    return new ConfigurationTargets(keys.etcPve());
  }

  public boolean isUsableHere(StorageDefinition storage) {
    return storage.refusal(node).isEmpty();
  }

  /** Whether its directory is inside that of a shared storage. */
  public boolean isOnSharedStorage(StorageDefinition storage) throws IOException {
    return directories.parents(storage).stream().anyMatch(StorageDefinition::shared);
  }

  /** Creates an empty datastore in the storage's directory, unless there is one. */
  public void initialize(StorageDefinition storage) throws IOException {
    directories.initialize(requireDatastore(storage));
    var present = open(storage, Optional.empty());
  }

  /**
   * With the storage's key, if it has one.
   *
   * @throws InvalidInput if that key is missing or damaged
   */
  public Datastore open(StorageId id) throws IOException {
    StorageDefinition storage = storages.definition(id);
    return open(storage, keys.key(storage));
  }

  Datastore open(StorageDefinition storage, Optional<DatastoreKey> key) throws IOException {
    directories.activate(requireDatastore(storage));
    Path root = DatastoreDirectories.root(storage);
    try {
      return Datastore.open(root, key).inNamespace(DatastoreDirectories.namespace(storage));
    } catch (ExplainedIOException failed) {
      // The activation has verified the mount.
      if (ErrorText.message(failed).code().equals("datastore.absent")
          && storage
              .option("is_mountpoint")
              .filter(set -> Flag.parse(set).orElse(true))
              .isPresent()) {
        throw new ExplainedIOException(
            Message.of(
                "datastore.empty-disk",
                "a file system is mounted for storage '{storage}', but it has no datastore in '{path}': mount the right disk, or run 'pvesm init {storage}' to use this one",
                storage.id(),
                root));
      }
      throw failed;
    }
  }

  /** For adding backups: also refuses a read-only datastore, and a key that was never exported. */
  public Datastore openForWriting(StorageId id) throws IOException {
    StorageDefinition storage = storages.definition(id);
    Datastore store = open(storage, keys.key(storage));
    requireWritable(id, store);
    Optional<Message> refusal = keys.status(storage).reason();
    if (refusal.isPresent()) {
      throw new InvalidInput(refusal.get());
    }
    Path marker = store.root().resolve(ENCRYPTED);
    if (store.key().isEmpty()) {
      if (!Files.notExists(marker)) {
        throw new InvalidInput(keyNeeded(id));
      }
    } else if (!Files.exists(marker)) {
      try {
        Fsync.syncName(Files.createFile(marker));
      } catch (FileAlreadyExistsException byAnotherNode) {
        Fsync.syncName(marker);
      }
    }
    return store;
  }

  /** A warning if the datastore is encrypted, and its storage has no key. */
  public Optional<Message> lackingKey(StorageDefinition storage) {
    return isUsableHere(storage)
            && !KeyRing.isEncrypted(storage)
            && Files.exists(storage.directory().resolve(ENCRYPTED))
        ? Optional.of(keyNeeded(storage.id()))
        : Optional.empty();
  }

  private static Message keyNeeded(StorageId id) {
    return Message.of(
        "datastore.key.needed",
        "storage '{storage}' has no key, but its datastore is encrypted and takes no unencrypted backups: import the key with 'pvesm key import {storage} FILE'",
        id);
  }

  /**
   * For work that reads no content and adds no backup, and thus also works if the key is missing.
   */
  public Datastore openWithoutKey(StorageId id) throws IOException {
    return open(storages.definition(id), Optional.empty());
  }

  /** For removing chunks, which needs no key: refuses a read-only datastore. */
  public Datastore openForCollection(StorageId id) throws IOException {
    Datastore store = openWithoutKey(id);
    requireWritable(id, store);
    return store;
  }

  /** As {@link Datastore#isReadOnly}. */
  public boolean isReadOnly(StorageId id) throws IOException {
    return openWithoutKey(id).isReadOnly();
  }

  /**
   * For verifying all backups: refuses a mount that could not store the results, unless no node
   * can.
   */
  public Datastore openForVerification(StorageId id) throws IOException {
    Datastore store = open(id);
    if (!store.isForeign()) {
      requireWritable(id, store);
    }
    return store;
  }

  static void requireWritable(StorageId id, Datastore store) throws IOException {
    store.requireWritable();
    if (!Files.isWritable(store.root())) {
      throw new InvalidInput(
          Message.of(
              "datastore.not-writable",
              "storage '{storage}' is read-only on this node: check the mount options and permissions of '{path}'",
              id,
              store.root()));
    }
  }

  /** The keys of the backups with an intact manifest; an empty text stands for unencrypted ones. */
  public Set<String> fingerprints(StorageDefinition storage) throws IOException {
    Set<String> keysInUse = new HashSet<>();
    for (StoredFile file : files(storage).list(Content.BACKUP)) {
      BackupDetails details = file.details();
      if (details.fingerprint().isEmpty() && details.unreadable().isPresent()) {
        throw new ExplainedIOException(details.unreadable().get());
      }
      if (!details.isDamaged() || !details.fingerprint().isEmpty()) {
        keysInUse.add(details.fingerprint());
      }
    }
    return keysInUse;
  }

  VolumeReservations reservations() {
    return storages.reservations();
  }

  StoredFiles files(StorageDefinition storage) throws IOException {
    return new DatastoreFiles(this, storage, open(storage, Optional.empty()), node);
  }

  /** For a new backup of a guest. */
  public BackupTracking tracking(StorageId id, BackupId name) {
    return new BackupTracking(storages.changeTracking(), node, id, name);
  }

  public SuspectBackups suspects(Datastore store) {
    return new SuspectBackups(storages.changeTracking(), store);
  }

  /** Logs a warning if the path is that of a suspect backup in a datastore. */
  public void warnIfSuspect(Path archive, Progress log) throws IOException {
    Optional<VolumeId> volume = volumeAt(archive);
    if (volume.isPresent()) {
      suspects(openWithoutKey(volume.get().storage()))
          .warn(volume.get().backupId().stream().toList(), log);
    }
  }

  /** Empty if the volume is of another kind. */
  public Optional<StoredBackup> backup(VolumeId volume) throws IOException {
    Optional<BackupId> id = volume.backupId();
    return id.isEmpty() ? Optional.empty() : Optional.of(open(volume.storage()).backup(id.get()));
  }

  /**
   * A backup of a datastore, only to learn whose it is. One from before the storage got its key is
   * read without authentication, as is the owner in any manifest.
   */
  public StoredBackup backupToAttribute(VolumeId volume) throws IOException {
    BackupId id = volume.backupId().orElseThrow();
    StoredBackup plain = openWithoutKey(volume.storage()).backup(id);
    return plain.manifest().encrypted() ? open(volume.storage()).backup(id) : plain;
  }

  /** The inverse of {@link Storages#path} for a backup in a datastore; empty for any other path. */
  public Optional<VolumeId> volumeAt(Path path) throws IOException {
    for (StorageDefinition storage : directories.usable()) {
      Path root = DatastoreDirectories.backups(storage);
      if (path.startsWith(root)) {
        Optional<BackupId> id = BackupId.ofDirectory(root.relativize(path).toString());
        if (id.isPresent()) {
          return Optional.of(VolumeId.of(storage.id(), id.get()));
        }
      }
    }
    return Optional.empty();
  }
}
