package org.quorate.storage.config;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.StorageId;
import org.quorate.model.config.DefaultValues;
import org.quorate.model.config.Section;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.Retention;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageType;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.node.Storages;

/** Adds, changes and removes the storages of storage.cfg. */
public final class StorageEditor {
  private static final DefaultValues DEFAULTS =
      new DefaultValues(
          Map.ofEntries(
              Map.entry("create-base-path", "1"),
              Map.entry("create-subdirs", "1"),
              Map.entry("fuse", "0"),
              Map.entry("is_mountpoint", "0"),
              Map.entry("krbd", "0"),
              Map.entry("mkdir", "1"),
              Map.entry("nocow", "0"),
              Map.entry("preallocation", "metadata"),
              Map.entry("saferemove", "0"), // as clients of Proxmox VE send it
              Map.entry("saferemove-stepsize", "32"),
              Map.entry("shared", "0"),
              Map.entry("smbversion", "default"),
              Map.entry("snapshot-as-volume-chain", "0"),
              Map.entry("sparse", "0"),
              Map.entry("tagged_only", "0")));

  /** Restores the masked parts of an option, such as a password in mount options. */
  @FunctionalInterface
  public interface Unmasking {
    String toStore(String key, String sent, Optional<String> stored);
  }

  /**
   * What to set.
   *
   * @param options by their names in storage.cfg; an empty value removes the option
   * @param password of a CIFS user
   * @param keyring of a Ceph client
   * @param key of a new datastore, or {@link DatastoreKeys#GENERATE}; in a change, only the present
   *     fingerprint
   */
  public record Settings(
      Map<String, String> options,
      Optional<Secret> password,
      Optional<Secret> keyring,
      Optional<Secret> key) {}

  private final Storages storages;
  private final StorageFile file;
  private final Unmasking unmasking;

  public StorageEditor(Storages storages, StorageFile file, Unmasking unmasking) {
    this.storages = storages;
    this.file = file;
    this.unmasking = unmasking;
  }

  /** The definition of a storage, whether or not this node may use it. */
  public StorageDefinition definition(StorageId id) throws IOException {
    StorageConfig config = storages.config();
    return config.require(id, ObjectKind.STORAGE);
  }

  /** Prepares the storage on this node and defines it. A failure leaves no credentials behind. */
  public void create(StorageId id, StorageType type, Settings settings) throws IOException {
    Section section = changed(type, Section.of(type.name(), id.value()), settings);
    for (String key : type.needed()) {
      if (section.get(key).isEmpty()) {
        throw Refused.parameter(
            key,
            Message.of(
                "storage.option-required", "required for storage type '{type}'", type.name()));
      }
    }
    if (section.get("content").isEmpty()) {
      section = section.with("content", type.content().getFirst());
    }
    if (StorageTrait.DEDUPLICATED.appliesTo(type.name())) {
      DatastoreSettings.require(id, settings.options(), storages.config());
      if (section.get("shared").isEmpty()
          && storages.datastores().isOnSharedStorage(StorageDefinition.of(section))) {
        section = section.with("shared", "1");
      }
    } else if (settings.key().isPresent()) {
      throw Refused.parameter(KeyRing.OPTION, type.refusal(KeyRing.OPTION, "").orElseThrow());
    }
    Optional<DatastoreKey> imported =
        settings
            .key()
            .filter(text -> !text.equals(Secret.of(DatastoreKeys.GENERATE)))
            .map(KeyText::parse);
    StorageDefinition fresh = StorageDefinition.of(section);
    requireNew(id);
    boolean defined = false;
    try {
      storeSecrets(settings, fresh);
      storages.prepare(fresh);
      Section written =
          settings.key().isEmpty()
              ? section
              : section.with(
                  KeyRing.OPTION, new DatastoreKeys(storages, file).storeForNew(fresh, imported));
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
  }

  private void requireNew(StorageId id) throws IOException {
    // Every cluster has 'local', also without a line in the file.
    if (storages.config().storage(id).filter(one -> !one.options().isEmpty()).isPresent()) {
      throw taken(id);
    }
  }

  private static Refused taken(StorageId id) {
    return new Refused(Message.of("storage.exists", "storage ID '{storage}' already defined", id));
  }

  private Section changed(StorageType type, Section section, Settings settings) {
    Section changed = section;
    for (Map.Entry<String, String> given : settings.options().entrySet()) {
      String key = given.getKey();
      String value = unmasking.toStore(key, given.getValue(), section.get(key));
      Optional<Message> refusal = type.refusal(key, value);
      if (refusal.isPresent() && DEFAULTS.isDefault(key, value)) {
        continue;
      }
      if (refusal.isPresent()) {
        throw Refused.parameter(key, refusal.get());
      }
      if (key.equals("prune-backups")) {
        var readable = Retention.parse(value);
      }
      changed = value.isEmpty() ? changed.without(key) : changed.with(key, value);
    }
    return changed;
  }

  private void storeSecrets(Settings settings, StorageDefinition storage) throws IOException {
    if (settings.password().isPresent()) {
      if (!storage.type().equals("cifs") || storage.option("username").isEmpty()) {
        throw Refused.parameter(
            "password",
            Message.of(
                "storage.password-without-cifs",
                "A password requires storage type cifs and a 'username'."));
      }
      String password = settings.password().get().reveal();
      if (password.chars().anyMatch(Character::isISOControl)) {
        throw Refused.parameter(
            "password", Message.of("storage.multiline-value", "The value must be a single line."));
      }
      file.password(storage.id(), storage.option("username").get(), password);
    }
    if (settings.keyring().isPresent()) {
      String ending =
          switch (storage.type()) {
            case "rbd" -> ".keyring";
            case "cephfs" -> ".secret";
            default ->
                throw Refused.parameter(
                    "keyring",
                    Message.of(
                        "storage.option-needs-ceph",
                        "This option requires storage type rbd or cephfs."));
          };
      file.cephKey(storage.id(), ending, settings.keyring().get().reveal());
    }
  }

  /**
   * Changes a storage.
   *
   * @param delete options to remove before the settings are applied
   * @param digest the digest that storage.cfg must have, if any
   */
  public void update(
      StorageDefinition storage, Settings settings, List<String> delete, Optional<String> digest)
      throws IOException {
    StorageType type = StorageType.defined(storage.type());
    if (settings.key().isPresent()
        && !settings.key().equals(KeyRing.fingerprint(storage).map(Secret::of))) {
      throw Refused.parameter(
          KeyRing.OPTION,
          type.refusal(KeyRing.OPTION, "")
              .orElse(
                  Message.of(
                      "datastore.key.not-settable",
                      "Use 'pvesm key create' or 'pvesm key import' to change a datastore's key.")));
    }
    if (storage.has(StorageTrait.DEDUPLICATED)) {
      DatastoreSettings.require(storage.id(), settings.options(), storages.config());
    }
    file.edit(
        digest,
        config -> {
          Section section =
              config
                  .section(storage.id().value())
                  .orElseGet(() ->
                      Section.of(type.name(), storage.id().value())
                          .with("path", storage.path())
                          .with("content", storage.contentList()));
          for (String key : delete) {
            if (type.needed().contains(key) || StorageType.isFixed(key)) {
              throw Refused.parameter(
                  "delete",
                  Message.of(
                      "storage.fixed-option",
                      "'{key}' is a required or fixed property and cannot be deleted.",
                      key));
            }
            section = section.without(key);
          }
          section = changed(type, section, settings);
          var readable = StorageDefinition.of(section);
          return config.with(section);
        });
    StorageDefinition changed = definition(storage.id());
    if (delete.contains("password")
        && changed.type().equals("cifs")
        && changed.option("username").isPresent()) {
      file.password(storage.id(), changed.option("username").get(), "");
    }
    storeSecrets(settings, changed);
  }

  /** Removes the definition and the credentials. The volumes stay. */
  public void remove(StorageId id) throws IOException {
    storages.reservations().requireIdle(id);
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(id.value()).isEmpty()) {
            throw new InvalidInput(
                Message.of(
                    "storage.built-in",
                    "storage '{storage}' is built in and has no entry in storage.cfg: disable it instead, with 'pvesm set {storage} --disable 1'",
                    id));
          }
          return config.without(id.value());
        });
    file.forget(id);
  }
}
