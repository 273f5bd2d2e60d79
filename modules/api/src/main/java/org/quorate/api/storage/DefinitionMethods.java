package org.quorate.api.storage;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.OptionView;
import org.quorate.api.rights.ConfigurationBackupRights;
import org.quorate.api.rights.StorageRights;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.StorageId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.json.OptionValue;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageType;
import org.quorate.storage.config.StorageEditor;
import org.quorate.storage.config.StorageFile;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.node.RootFileSystem;
import org.quorate.storage.node.StorageStatus;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Tree;

/** {@code /storage}: what storage.cfg defines. */
final class DefinitionMethods implements MethodSet {
  /** The boolean options; clients get them as 1 or 0 however the file spells them. */
  private static final Set<String> FLAGS =
      Set.of(
          "create-base-path",
          "create-subdirs",
          "disable",
          "fuse",
          "krbd",
          "mkdir",
          "nocow",
          "saferemove",
          "shared",
          "snapshot-as-volume-chain",
          "sparse",
          "tagged_only");

  private static final String ALL = "/storage";
  private static final String ONE = ALL + "/{storage}";
  private static final Permission MAY_CHANGE = Permission.on(ALL, "Datastore.Allocate");

  /** Never written to storage.cfg, which every user of the host can read. */
  private static final Set<String> SECRET = Set.of("password", "keyring", KeyRing.OPTION);

  private static final List<String> LISTS = List.of("content", "nodes", "monhost");

  record StorageConfigRow(
      String storage,
      String type,
      String content,
      String digest,
      @JsonAnyGetter Map<String, OptionValue> options) {}

  record ChangedStorage(String storage, String type) {}

  private final Storages storages;
  private final StorageFile file;
  private final StorageEditor editor;

  private final StorageStatus status;
  private final ConfigurationBackupRights secrets;

  DefinitionMethods(Storages storages, StorageFile file, StorageStatus status, Tree tree) {
    this.secrets = new ConfigurationBackupRights(storages, tree);
    this.status = status;
    this.storages = storages;
    this.file = file;
    this.editor = new StorageEditor(storages, file, OptionView.STORAGE::toStore);
  }

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            ALL,
            "List the storage configurations.",
            Parameters.builder()
                .optional("type", Type.text(20), "Only list storages of this type")
                .build(),
            Permission.rows("/storage/{storage}", "Datastore.Audit", "Datastore.AllocateSpace"),
            Answering.withList(StorageConfigRow.class, this::list)),
        new Method(
            Verb.POST,
            ALL,
            "Add a storage.",
            DefinitionParameters.defining(
                    Parameters.builder()
                        .required(
                            "type",
                            Type.text(20),
                            "Storage type: dir, nfs, lvmthin, rbd, datastore, …")
                        .required("storage", Type.STORAGE, "Storage ID"))
                .build(),
            MAY_CHANGE.and(
                Permission.rootOnly().ifGiven(KeyRing.OPTION),
                StorageRights.SYNC_TARGET,
                secrets.addition()),
            Answering.with(ChangedStorage.class, this::create)),
        new Method(
            Verb.GET,
            ONE,
            "Get a storage's configuration.",
            Parameters.none(),
            Permission.on(ONE, "Datastore.Allocate"),
            Answering.with(
                StorageConfigRow.class, call -> row(call, definition(call), file.digest()))),
        new Method(
            Verb.PUT,
            ONE,
            "Update a storage's configuration.",
            DefinitionParameters.changing(
                    Parameters.builder()
                        .optional("delete", Type.LIST, "Settings to delete")
                        .optional(
                            "digest",
                            Type.text(64),
                            "Reject the change if storage.cfg no longer has this digest"))
                .build(),
            MAY_CHANGE.and(StorageRights.KEY_REMOVAL, StorageRights.SYNC_TARGET, secrets.change()),
            Answering.with(ChangedStorage.class, this::change)),
        new Method(
            Verb.DELETE,
            ONE,
            "Remove a storage from the configuration. Its data is not deleted.",
            Parameters.none(),
            MAY_CHANGE.and(secrets.removal()),
            this::delete));
  }

  private List<StorageConfigRow> list(Call call) throws IOException {
    String digest = file.digest();
    return storages.config().storages().stream()
        .filter(one -> call.optional("type").map(one.type()::equals).orElse(true))
        .map(one -> row(call, one, digest))
        .toList();
  }

  private static Object json(String key, String value) {
    if (FLAGS.contains(key) && Flag.parse(value).isPresent()) {
      return Flag.isOn(value) ? 1L : 0L;
    }
    return value.matches("[0-9]{1,9}") ? number(value) : value;
  }

  private static StorageConfigRow row(Call call, StorageDefinition storage, String digest) {
    Map<String, OptionValue> options = new LinkedHashMap<>();
    OptionView.STORAGE
        .shown(call, storage.options())
        .forEach((key, value) -> options.put(key, OptionValue.of(json(key, value))));
    options.keySet().removeAll(Set.of("content", "digest"));
    KeyRing.fingerprint(storage)
        .ifPresent(value -> options.put(KeyRing.OPTION, OptionValue.of(value)));
    if (storage.isDirectory()) {
      options.put("path", OptionValue.of(storage.directory().toString()));
    }
    if (storage.shared()) {
      options.put("shared", OptionValue.of(true));
    }
    return new StorageConfigRow(
        storage.id().value(), storage.type(), storage.contentList(), digest, options);
  }

  private static Object number(String value) {
    return Long.valueOf(value);
  }

  private StorageDefinition definition(Call call) throws IOException {
    return editor.definition(new StorageId(call.path("storage")));
  }

  private static StorageEditor.Settings settings(Call call) {
    Map<String, String> options = new LinkedHashMap<>();
    for (Map.Entry<String, String> given : call.all().entrySet()) {
      String key = given.getKey();
      if (!SECRET.contains(key) && !List.of("storage", "type", "delete", "digest").contains(key)) {
        options.put(
            key, LISTS.contains(key) ? String.join(",", call.list(key)) : given.getValue().strip());
      }
    }
    return new StorageEditor.Settings(
        options,
        call.optional("password").map(Secret::of),
        call.optional("keyring").map(Secret::of),
        call.optional(KeyRing.OPTION).map(Secret::of));
  }

  private ChangedStorage create(Call call) throws IOException {
    StorageId id = new StorageId(call.string("storage"));
    StorageType type = StorageType.of(call.string("type"));
    editor.create(id, type, settings(call));
    StorageDefinition added = editor.definition(id);
    RootFileSystem.warning(storages, added).ifPresent(call::warn);
    if (added.has(StorageTrait.DEDUPLICATED)) {
      status.prepared(added);
      storages.datastores().keys().status(added).reason().ifPresent(call::warn);
      storages.datastores().lackingKey(added).ifPresent(call::warn);
    }
    return new ChangedStorage(id.value(), type.name());
  }

  private ChangedStorage change(Call call) throws IOException {
    StorageDefinition storage = definition(call);
    editor.update(storage, settings(call), call.list("delete"), call.optional("digest"));
    if (call.list("delete").contains(KeyRing.OPTION)) {
      warnOfKeptKey(call, storage);
    }
    StorageDefinition changed = definition(call);
    if ((changed.shared() && !storage.shared())
        || (storages.datastores().isUsableHere(changed)
            && !storages.datastores().isUsableHere(storage))) {
      RootFileSystem.warning(storages, changed).ifPresent(call::warn);
    }
    return new ChangedStorage(storage.id().value(), storage.type());
  }

  private @Nullable Object delete(Call call) throws IOException {
    StorageDefinition storage = definition(call);
    editor.remove(storage.id());
    warnOfKeptKey(call, storage);
    return null;
  }

  private static void warnOfKeptKey(Call call, StorageDefinition storage) {
    KeyRing.fingerprint(storage)
        .ifPresent(fingerprint ->
            call.warn(
                Message.of(
                    "datastore.key.kept",
                    "the backups of storage '{storage}' still need its key, which is kept in /etc/pve/{file}",
                    storage.id(),
                    KeyRing.keyFile(fingerprint))));
  }
}
