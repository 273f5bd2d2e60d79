package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BootTest;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.Verification;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.BackupDetails;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.Content;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.key.KeyRing;

/** The backups of a datastore as a storage's content. Nothing here needs the key. */
final class DatastoreFiles implements StoredFiles {
  private static final String NOTES = "notes";
  private static final String PROTECTED = "protected";
  private static final String LOG = "log";

  /** Every list of a storage holds the notes of all its backups. */
  private static final int MAX_NOTES_CHARS = 64 << 10;

  private final Datastores datastores;
  private final StorageDefinition definition;
  private final Datastore store;
  private final NodeName node;

  DatastoreFiles(
      Datastores datastores, StorageDefinition definition, Datastore store, NodeName node) {
    this.datastores = datastores;
    this.definition = definition;
    this.store = store;
    this.node = node;
  }

  @Override
  public List<StoredFile> list(Content content) throws IOException {
    return content == Content.BACKUP ? read(store.list()) : List.of();
  }

  @Override
  public List<VolumeId> groupNames(VolumeId backup) throws IOException {
    BackupId id = name(backup);
    return store.list(id.type(), id.id()).stream()
        .map(one -> VolumeId.of(definition.id(), one))
        .toList();
  }

  @Override
  public Optional<BackupOwner> owner(VolumeId id) throws IOException {
    Optional<BackupOwner> named = BackupOwner.of(store.backup(name(id)).manifest().attributes());
    Optional<String> added =
        named.isEmpty() && id.isHostBackup()
            ? store.annotation(name(id), StoredBackup.OWNER)
            : Optional.empty();
    return added.isPresent() ? Optional.of(BackupOwner.parse(added.get())) : named;
  }

  @Override
  public List<String> backupNames() throws IOException {
    return store.list().stream().map(BackupId::toString).toList();
  }

  private List<StoredFile> read(List<BackupId> backups) throws IOException {
    List<StoredFile> files = new ArrayList<>();
    for (BackupId backup : backups) {
      find(VolumeId.of(definition.id(), backup)).ifPresent(files::add);
    }
    return files;
  }

  @Override
  public Optional<StoredFile> find(VolumeId id) throws IOException {
    BackupId backup = name(id);
    Optional<Manifest> manifest = Optional.empty();
    Optional<Verification.Status> verification = Optional.empty();
    List<IOException> errors = new ArrayList<>();
    try {
      manifest = Optional.of(store.backup(backup).manifest());
      verification = readable(() -> Verification.status(store, backup), Optional.empty(), errors);
    } catch (InvalidInput absent) {
      return Optional.empty();
    } catch (IOException failure) {
      store.requirePresent();
      if (!store.contains(backup)) {
        return Optional.empty();
      }
      if (failure instanceof DamagedData damage) {
        verification =
            Optional.of(
                new Verification.Status(
                    Verification.State.DAMAGED, Instant.now().getEpochSecond(), damage.message()));
        readable(() -> store.whyPossiblyIntact(backup), Optional.<Message>empty(), errors)
            .ifPresent(why -> errors.add(new ExplainedIOException(why)));
      } else {
        errors.add(failure);
      }
    }
    try {
      store.requireNothingInside(backup);
    } catch (IOException notRemovable) {
      errors.add(notRemovable);
    }
    Optional<BootTest> bootTest =
        readable(() -> BootTest.read(store, backup), Optional.empty(), errors);
    List<String> pins = readable(() -> List.copyOf(store.pins(backup)), List.of(), errors);
    Optional<Message> suspect =
        readable(() -> datastores.suspects(store).reason(backup), Optional.empty(), errors);
    return Optional.of(
        new StoredFile(
            id,
            Content.BACKUP,
            manifest.stream()
                .flatMap(one -> one.files().stream())
                .mapToLong(Manifest.Entry::size)
                .sum(),
            backup.time().getEpochSecond(),
            notes(backup),
            isProtected(backup),
            new BackupDetails(
                manifest.map(Manifest::fingerprint).orElse(""),
                verification,
                bootTest,
                pins,
                errors.stream().findFirst().map(ErrorText::message),
                suspect)));
  }

  private interface Reading<T> {
    T get() throws IOException;
  }

  /** An unreadable annotation hides neither its backup nor the others. */
  private static <T> T readable(Reading<T> reading, T otherwise) {
    return readable(reading, otherwise, new ArrayList<>());
  }

  /**
   * @param errors gets a failure that may be transient
   */
  private static <T> T readable(Reading<T> reading, T otherwise, List<IOException> errors) {
    try {
      return reading.get();
    } catch (DamagedData lasting) {
      return otherwise;
    } catch (IOException unreadable) {
      errors.add(unreadable);
      return otherwise;
    }
  }

  private String notes(BackupId backup) {
    String text = readable(() -> store.annotation(backup, NOTES).orElse(""), "");
    return text.substring(0, Math.min(text.length(), MAX_NOTES_CHARS));
  }

  private boolean isProtected(BackupId backup) {
    return readable(() -> store.annotation(backup, PROTECTED).isPresent(), true);
  }

  @Override
  public Path path(VolumeId id) {
    return store.directory(name(id));
  }

  @Override
  public Path directory(Content content) {
    return store.root();
  }

  @Override
  public String label(VolumeId id) {
    return id.toString();
  }

  @Override
  public void requireContent(Content content) {
    definition.requireContent(content);
  }

  @Override
  public void requireNewBackups() throws IOException {
    var usable = datastores.openForWriting(definition.id());
  }

  @Override
  public boolean isEncrypted() {
    return KeyRing.isEncrypted(definition);
  }

  @Override
  public Path log(VolumeId id, String text) throws IOException {
    store.annotate(existing(id), LOG, Optional.of(text));
    return path(id).resolve("." + LOG);
  }

  @Override
  public void note(VolumeId id, String text) throws IOException {
    store.annotate(existing(id), NOTES, Optional.of(text).filter(one -> !one.isEmpty()));
  }

  @Override
  public void keep(VolumeId id, boolean kept) throws IOException {
    BackupId backup = existing(id);
    if (kept && !isProtected(backup)) {
      requireBelowLimit(backup.type(), backup.id());
    }
    store.annotate(backup, PROTECTED, kept ? Optional.of("") : Optional.empty());
  }

  @Override
  public void requireProtectable(GuestType type, VmId vmid) throws IOException {
    requireBelowLimit(type.serviceType(), vmid.toString());
  }

  /** Without those of other guests with the ID, which the present one cannot release. */
  private int protectedCount(String type, String id) throws IOException {
    BackupOwners owners = datastores.owners();
    int count = 0;
    for (BackupId backup : store.list(type, id)) {
      if (isProtected(backup)
          && owners.of(this, VolumeId.of(definition.id(), backup)).mayBeCurrent()) {
        count++;
      }
    }
    return count;
  }

  private void requireBelowLimit(String type, String id) throws IOException {
    Optional<Long> limit =
        definition
            .option("max-protected-backups")
            .filter(text -> text.matches("[0-9]{1,10}"))
            .map(Long::valueOf);
    if (limit.isPresent() && protectedCount(type, id) >= limit.get()) {
      throw new InvalidInput(
          Message.of(
              "datastore.protected-limit",
              "cannot protect another backup of {group}: storage '{storage}' allows {limit}. Remove a backup's protection, or raise 'max-protected-backups'",
              type + "/" + id,
              definition.id(),
              limit.get()));
    }
  }

  @Override
  public void requireRemovable(VolumeId id) throws IOException {
    Datastores.requireWritable(definition.id(), store);
    find(id).ifPresent(file -> file.requireUnprotected(node));
    datastores.reservations().requireUnread(id);
  }

  @Override
  public void delete(VolumeId id) throws IOException {
    requireRemovable(id);
    store.remove(name(id));
  }

  private BackupId existing(VolumeId id) throws IOException {
    Datastores.requireWritable(definition.id(), store);
    if (!store.contains(name(id))) {
      throw new InvalidInput(
          Message.of("backup.volume-missing", "backup '{volume}' does not exist", id));
    }
    return name(id);
  }

  static BackupId name(VolumeId id) {
    return id.backupId()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "datastore.invalid-volume",
                    "'{volume}' is not a valid volume name for a datastore: use backup/vm/ID/TIME, as 'pvesm list {storage}' shows it",
                    id,
                    id.storage())));
  }
}
