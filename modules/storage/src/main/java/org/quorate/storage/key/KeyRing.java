package org.quorate.storage.key;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.config.FileText;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.StorageDefinition;
import org.quorate.tree.Mount;

/**
 * Reads the keys in {@code /etc/pve}. A key's file is named after its fingerprint and never
 * removed, so no change of storage.cfg can overwrite or lose a key.
 */
public record KeyRing(Path etcPve) {
  /** The option of storage.cfg that has the fingerprint. */
  public static final String OPTION = "encryption-key";

  public static final String DIRECTORY = "priv/storage";

  /** Also if the option's value is invalid, which must not switch the encryption off. */
  public static boolean isEncrypted(StorageDefinition storage) {
    return storage.has(StorageTrait.DEDUPLICATED) && storage.options().containsKey(OPTION);
  }

  /** Empty for an invalid value, which could be a key that was pasted there. */
  public static Optional<String> fingerprint(StorageDefinition storage) {
    return storage
        .option(OPTION)
        .filter(value -> isEncrypted(storage) && value.matches("([0-9a-f]{2}:){7}[0-9a-f]{2}"));
  }

  /** The key's file below {@code /etc/pve}. */
  public static String keyFile(String fingerprint) {
    return DIRECTORY + "/datastore-" + fingerprint.replace(":", "") + ".enc";
  }

  /** The file with the time of the key's last export. */
  public static String exportFile(String fingerprint) {
    return keyFile(fingerprint) + ".exported";
  }

  /**
   * Empty only if the storage is not encrypted.
   *
   * @throws InvalidInput if its key is missing or damaged
   */
  public Optional<DatastoreKey> key(StorageDefinition storage) throws IOException {
    if (!isEncrypted(storage)) {
      return Optional.empty();
    }
    Secret text =
        text(storage)
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "datastore.key.missing",
                        "the encryption key of storage '{storage}' is missing: import it with 'pvesm key import {storage} FILE'",
                        storage.id())));
    return Optional.of(
        valid(text)
            .filter(key -> fingerprint(storage).equals(Optional.of(key.fingerprint())))
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "datastore.key.damaged",
                        "the key file of storage '{storage}' is damaged or has another key: import the key with 'pvesm key import {storage} FILE'",
                        storage.id()))));
  }

  /** Empty if the text is no key. */
  public static Optional<DatastoreKey> valid(Secret text) {
    try {
      return Optional.of(KeyText.parse(text));
    } catch (InvalidInput damaged) {
      return Optional.empty();
    }
  }

  /** It does not access the datastore. */
  public KeyStatus status(StorageDefinition storage) throws IOException {
    Optional<String> fingerprint = fingerprint(storage);
    try {
      if (key(storage).isEmpty()) {
        return new KeyStatus(KeyStatus.State.NONE, fingerprint, Optional.empty(), Optional.empty());
      }
    } catch (InvalidInput unusable) {
      return new KeyStatus(
          text(storage).isEmpty() ? KeyStatus.State.MISSING : KeyStatus.State.DAMAGED,
          fingerprint,
          Optional.empty(),
          Optional.of(ErrorText.message(unusable)));
    }
    Optional<Long> exported =
        read(exportFile(fingerprint.orElseThrow()))
            .map(String::strip)
            .filter(time -> time.matches("[0-9]{1,12}"))
            .map(Long::valueOf);
    return exported.isPresent()
        ? new KeyStatus(KeyStatus.State.READY, fingerprint, exported, Optional.empty())
        : new KeyStatus(
            KeyStatus.State.UNEXPORTED,
            fingerprint,
            exported,
            Optional.of(
                Message.of(
                    "datastore.key.unexported",
                    "storage '{storage}' takes no backups until its encryption key has been exported: run 'pvesm key export {storage} --output FILE', and keep the file outside this cluster",
                    storage.id())));
  }

  private Optional<Secret> text(StorageDefinition storage) throws IOException {
    Optional<String> fingerprint = fingerprint(storage);
    return fingerprint.isEmpty()
        ? Optional.empty()
        : read(keyFile(fingerprint.get())).map(Secret::of);
  }

  private Optional<String> read(String path) throws IOException {
    return Mount.file(etcPve.resolve(path)).map(FileText::text);
  }
}
