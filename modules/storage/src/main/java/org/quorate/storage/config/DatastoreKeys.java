package org.quorate.storage.config;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.StorageId;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyStatus;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.node.Datastores;
import org.quorate.storage.node.Storages;

/**
 * Creates, imports and exports the keys of datastores. A key is stored before storage.cfg names it.
 */
public record DatastoreKeys(Storages storages, StorageFile file) {
  /** In place of a key's text, this asks for a new key (pvesm(1)). */
  public static final String GENERATE = "autogen";

  public KeyStatus status(StorageId id) throws IOException {
    return storages.datastores().keys().status(definition(id));
  }

  /**
   * @param force also if the storage has a key or backups
   */
  public void create(StorageId id, boolean force) throws IOException {
    assign(definition(id), DatastoreKey.generate(), force);
  }

  /**
   * @param force also if the storage has another key, or only backups that this one does not fit
   */
  public void importKey(StorageId id, Secret text, boolean force) throws IOException {
    DatastoreKey key = KeyText.parse(text);
    assign(definition(id), key, force);
    file.keyExported(key);
  }

  /**
   * @param record whether backups are allowed from now on
   */
  public DatastoreKey export(StorageId id, boolean record) throws IOException {
    DatastoreKey key =
        storages
            .datastores()
            .keys()
            .key(definition(id))
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "datastore.key.none",
                        "storage '{storage}' has no encryption key: create one with 'pvesm key create {storage}'",
                        id)));
    if (record) {
      file.keyExported(key);
    }
    return key;
  }

  /** Stores the key of a storage that is being added, and returns its fingerprint. */
  String storeForNew(StorageDefinition storage, Optional<DatastoreKey> imported)
      throws IOException {
    DatastoreKey key = imported.orElseGet(DatastoreKey::generate);
    if (storages.datastores().isUsableHere(storage)) {
      requireFit(storage, key);
    }
    file.datastoreKey(key);
    if (imported.isPresent()) {
      file.keyExported(key);
    }
    return key.fingerprint();
  }

  private void assign(StorageDefinition storage, DatastoreKey key, boolean force)
      throws IOException {
    Optional<String> before = storage.option(KeyRing.OPTION);
    if (!force && !before.equals(Optional.of(key.fingerprint()))) {
      if (KeyRing.fingerprint(storage).isPresent()) {
        throw new Refused(
            Message.of(
                "datastore.key.exists",
                "storage '{storage}' already has the key {fingerprint}, which its backups may need. To change to another key, add --force 1",
                storage.id(),
                before.orElseThrow()));
      }
      requireFit(storages.definition(storage.id()), key);
    }
    file.datastoreKey(key);
    file.edit(
        Optional.empty(),
        config ->
            config.with(
                config
                    .section(storage.id().value())
                    .filter(section -> section.properties().equals(storage.options()))
                    .orElseThrow(() ->
                        new Refused(
                            Message.of(
                                "datastore.key.concurrent",
                                "storage '{storage}' was changed meanwhile: repeat the command",
                                storage.id())))
                    .with(KeyRing.OPTION, key.fingerprint())));
  }

  /** A storage restores only the backups that have its key. */
  private void requireFit(StorageDefinition storage, DatastoreKey key) throws IOException {
    Set<String> used = new TreeSet<>(storages.datastores().fingerprints(storage));
    if (used.isEmpty() || used.contains(key.fingerprint())) {
      return;
    }
    used.remove("");
    throw new Refused(
        used.isEmpty()
            ? Message.of(
                "datastore.key.plain-backups",
                "storage '{storage}' has unencrypted backups, which cannot be restored while it has a key: encrypt a new datastore, or use 'pvesm key' with --force 1",
                storage.id())
            : Message.of(
                "datastore.key.other-backups",
                "the backups on storage '{storage}' are encrypted with another key ({fingerprints}): import that key, or use 'pvesm key' with --force 1",
                storage.id(),
                Quoted.of(String.join(", ", used))));
  }

  private StorageDefinition definition(StorageId id) throws IOException {
    return Datastores.requireDatastore(storages.config().require(id, ObjectKind.STORAGE));
  }
}
