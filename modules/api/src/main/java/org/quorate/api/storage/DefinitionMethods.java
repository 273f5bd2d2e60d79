package org.quorate.api.storage;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.OptionView;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.storage.Retention;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageType;
import org.quorate.storage.node.Storages;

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
  private static final Set<String> SECRET = Set.of("password", "keyring");

  private static final List<String> LISTS = List.of("content", "nodes", "monhost");

  private final Storages storages;
  private final StorageFile file;

  DefinitionMethods(Storages storages, StorageFile file) {
    this.storages = storages;
    this.file = file;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "The storages that are defined.",
            Parameters.builder().optional("type", Type.text(20), "Only of this type").build(),
            Permission.rows("/storage/{storage}", "Datastore.Audit", "Datastore.AllocateSpace"),
            this::list),
        new Method(
            Verb.POST,
            ALL,
            "Define a storage.",
            DefinitionOptions.defining(
                    Parameters.builder()
                        .required("type", Type.text(20), "dir, nfs, lvmthin, rbd, …")
                        .required("storage", Type.STORAGE, "Its name"))
                .build(),
            MAY_CHANGE,
            this::create),
        new Method(
            Verb.GET,
            ONE,
            "What is defined of a storage.",
            Parameters.none(),
            Permission.on(ONE, "Datastore.Allocate"),
            call -> row(call, definition(call), file.digest())),
        new Method(
            Verb.PUT,
            ONE,
            "Change what is defined of a storage.",
            DefinitionOptions.changing(
                    Parameters.builder()
                        .optional("delete", Type.LIST, "Properties to take away")
                        .optional(
                            "digest", Type.text(64), "Refuse unless storage.cfg has this one"))
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Forget a storage. What lies on it stays.",
            Parameters.none(),
            MAY_CHANGE,
            this::delete));
  }

  private Object list(Call call) throws IOException {
    String digest = file.digest();
    return storages.config().storages().stream()
        .filter(one -> call.optional("type").map(one.type()::equals).orElse(true))
        .map(one -> row(call, one, digest))
        .toList();
  }

  private StorageDefinition definition(Call call) throws IOException {
    StorageId id = new StorageId(call.path("storage"));
    StorageConfig config = storages.config();
    return config.storage(id).orElseThrow(() -> ApiException.failed(config.absence(id)));
  }

  private static Object json(String key, String value) {
    if (FLAGS.contains(key) && Flag.parse(value).isPresent()) {
      return Flag.isOn(value) ? 1L : 0L;
    }
    return value.matches("[0-9]{1,9}") ? number(value) : value;
  }

  private static Map<String, Object> row(Call call, StorageDefinition storage, String digest) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("storage", storage.id().value());
    row.put("type", storage.type());
    OptionView.STORAGE
        .shown(call, storage.options())
        .forEach((key, value) -> row.put(key, json(key, value)));
    if (storage.isDirectory()) {
      row.put("path", storage.directory().toString());
    }
    row.put("content", StorageMethods.content(storage));
    if (storage.shared()) {
      row.put("shared", 1);
    }
    row.put("digest", digest);
    return row;
  }

  private static Object number(String value) {
    return Long.valueOf(value);
  }

  private Object create(Call call) throws IOException {
    StorageId id = new StorageId(call.string("storage"));
    StorageType type = StorageType.of(call.string("type"));
    Section section = changed(type, Section.of(type.name(), id.value()), call);
    for (String key : type.needed()) {
      if (section.get(key).isEmpty()) {
        throw ApiException.parameter(key, "a storage of type '" + type.name() + "' needs it");
      }
    }
    if (section.get("content").isEmpty()) {
      section = section.with("content", type.content().getFirst());
    }
    StorageDefinition fresh = StorageDefinition.of(section);
    requireNew(id);
    boolean defined = false;
    try {
      keepSecrets(call, fresh);
      storages.prepare(fresh);
      Section written = section;
      file.edit(
          Optional.empty(),
          config -> {
            if (config.section(id.value()).isPresent()) {
              throw taken(id);
            }
            return config.with(written);
          });
      defined = true;
    } finally {
      if (!defined && storages.config().storage(id).isEmpty()) {
        file.forget(id);
      }
    }
    return Map.of("storage", id.value(), "type", type.name());
  }

  private void requireNew(StorageId id) throws IOException {
    // Every cluster has 'local', also without a line in the file.
    if (storages.config().storage(id).filter(one -> !one.options().isEmpty()).isPresent()) {
      throw taken(id);
    }
  }

  private static ApiException taken(StorageId id) {
    return ApiException.failed("storage ID '" + id + "' already defined");
  }

  private static Section changed(StorageType type, Section section, Call call) {
    Section changed = section;
    for (Map.Entry<String, String> given : call.all().entrySet()) {
      String key = given.getKey();
      if (SECRET.contains(key) || List.of("storage", "type", "delete", "digest").contains(key)) {
        continue;
      }
      String sent =
          LISTS.contains(key) ? String.join(",", call.list(key)) : given.getValue().strip();
      String value = OptionView.STORAGE.toStore(key, sent, section.get(key));
      type.refusal(key, value)
          .ifPresent(
              why -> {
                throw ApiException.parameter(key, why);
              });
      if (key.equals("prune-backups")) {
        var readable = Retention.parse(value);
      }
      changed = value.isEmpty() ? changed.without(key) : changed.with(key, value);
    }
    return changed;
  }

  private void keepSecrets(Call call, StorageDefinition storage) throws IOException {
    if (call.optional("password").isPresent()) {
      if (!storage.type().equals("cifs") || storage.option("username").isEmpty()) {
        throw ApiException.parameter("password", "It goes with a 'username' of type cifs.");
      }
      String password = call.string("password");
      if (password.chars().anyMatch(Character::isISOControl)) {
        throw ApiException.parameter("password", "It has to be one line.");
      }
      file.password(storage.id(), storage.option("username").get(), password);
    }
    if (call.optional("keyring").isPresent()) {
      String ending =
          switch (storage.type()) {
            case "rbd" -> ".keyring";
            case "cephfs" -> ".secret";
            default -> throw ApiException.parameter("keyring", "It goes with rbd and cephfs.");
          };
      file.cephKey(storage.id(), ending, call.string("keyring"));
    }
  }

  private Object change(Call call) throws IOException {
    StorageDefinition storage = definition(call);
    StorageType type = StorageType.defined(storage.type());
    file.edit(
        call.optional("digest"),
        config -> {
          Section section =
              config
                  .section(storage.id().value())
                  .orElseGet(
                      () ->
                          Section.of(type.name(), storage.id().value())
                              .with("path", storage.path()));
          for (String key : call.list("delete")) {
            if (type.needed().contains(key) || StorageType.isFixed(key)) {
              throw ApiException.parameter("delete", "'" + key + "' says which storage it is.");
            }
            section = section.without(key);
          }
          section = changed(type, section, call);
          var readable = StorageDefinition.of(section);
          return config.with(section);
        });
    keepSecrets(call, definition(call));
    return Map.of("storage", storage.id().value(), "type", storage.type());
  }

  private @Nullable Object delete(Call call) throws IOException {
    StorageId id = definition(call).id();
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(id.value()).isEmpty()) {
            throw new InvalidInput(
                "storage '"
                    + id
                    + "' is there without a line in storage.cfg: disable it instead,"
                    + " with 'pvesm set "
                    + id
                    + " --disable 1'");
          }
          return config.without(id.value());
        });
    file.forget(id);
    return null;
  }
}
