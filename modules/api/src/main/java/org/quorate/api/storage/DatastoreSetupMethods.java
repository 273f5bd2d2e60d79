package org.quorate.api.storage;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.Secret;
import org.quorate.model.StorageId;
import org.quorate.storage.config.DatastoreKeys;
import org.quorate.storage.config.StorageFile;
import org.quorate.storage.key.KeyStatus;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.node.StorageStatus;
import org.quorate.storage.node.Storages;

/**
 * A datastore's key and initialization. Only root@pam may know or choose a key, because it also
 * protects the backups of the cluster's secrets.
 */
public final class DatastoreSetupMethods implements MethodSet {
  public static final String KEY = "/storage/{storage}/quorate/key";
  public static final String INITIALIZE = StorageMethods.ONE + "/quorate/initialize";

  /**
   * @param key the text that an import takes
   */
  public record ExportedKey(String fingerprint, String key) {
    @Override
    public String toString() {
      return fingerprint;
    }
  }

  private final Storages storages;
  private final StorageStatus status;
  private final DatastoreKeys keys;

  DatastoreSetupMethods(Storages storages, StorageFile file, StorageStatus status) {
    this.storages = storages;
    this.status = status;
    this.keys = new DatastoreKeys(storages, file);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            KEY,
            "Show the fingerprint and state of a datastore's encryption key.",
            Parameters.none(),
            Permission.anyOn("/storage/{storage}", "Datastore.Audit", "Datastore.Allocate"),
            Answering.with(KeyStatus.class, call -> keys.status(id(call)))),
        new Method(
            Verb.POST,
            KEY,
            "Create a datastore's encryption key. Backups are refused until it has been exported.",
            forced().build(),
            Permission.rootOnly(),
            Answering.with(KeyStatus.class, this::create)),
        new Method(
            Verb.PUT,
            KEY,
            "Import a datastore's encryption key.",
            forced()
                .required(
                    "key",
                    Type.text(16_384),
                    "The exported key; for pvesm, its file or - for standard input")
                .build(),
            Permission.rootOnly(),
            Answering.with(KeyStatus.class, this::importKey)),
        new Method(
            Verb.POST,
            KEY + "/export",
            "Export a datastore's encryption key. Keep it outside the cluster: no backup can be restored without it.",
            Parameters.builder()
                .optional(
                    "record", Type.BOOLEAN, "Record the export, which allows backups (default: 1)")
                .build(),
            Permission.rootOnly(),
            Answering.with(ExportedKey.class, this::export)),
        new Method(
            Verb.POST,
            INITIALIZE,
            "Create an empty datastore in a storage's directory, such as on a replaced disk. An existing one is not changed.",
            Parameters.builder()
                .optional(
                    "force",
                    Type.BOOLEAN,
                    "Use the directory on this node although the file system that held it is no longer mounted; also for storages that are no datastores")
                .build(),
            Permission.on("/storage", "Datastore.Allocate"),
            this::initialize));
  }

  private static Parameters.Builder forced() {
    return Parameters.builder()
        .optional(
            "force",
            Type.BOOLEAN,
            "Use the key although existing backups cannot be restored with it; a previous key's file is kept");
  }

  private static StorageId id(Call call) {
    return new StorageId(call.path("storage"));
  }

  private KeyStatus create(Call call) throws IOException {
    keys.create(id(call), call.flag("force", false));
    return keys.status(id(call));
  }

  private KeyStatus importKey(Call call) throws IOException {
    keys.importKey(id(call), Secret.of(call.string("key")), call.flag("force", false));
    return keys.status(id(call));
  }

  private ExportedKey export(Call call) throws IOException {
    DatastoreKey key = keys.export(id(call), call.flag("record", true));
    return new ExportedKey(key.fingerprint(), KeyText.format(key).reveal());
  }

  private @Nullable Object initialize(Call call) throws IOException {
    if (call.flag("force", false)) {
      storages.forgetMounts(storages.definition(id(call)));
    } else {
      storages.datastores().initialize(storages.definition(id(call)));
    }
    status.repaired(id(call));
    return null;
  }
}
