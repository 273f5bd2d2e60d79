package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.config.FileText;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.archive.FileVersion;
import org.quorate.tree.identity.GuestMarks;

/** Reads what backups tell about their owners, once for each version of a backup. Thread-safe. */
final class BackupEvidence {
  /** About 20 MB; more backups are read again. */
  private static final int ENTRIES_MAX = 50_000;

  private record Key(Path file, FileVersion version) {}

  private interface Reading<T> {
    T get() throws IOException;
  }

  private final Storages storages;
  private final BackupOwners.ArchivedConfigs archives;

  /** Both are emptied when they are full. */
  private final Map<Key, Optional<BackupOwner>> owners = new ConcurrentHashMap<>();

  private final Map<Key, GuestMarks> marks = new ConcurrentHashMap<>();

  BackupEvidence(Storages storages, BackupOwners.ArchivedConfigs archives) {
    this.storages = storages;
    this.archives = archives;
  }

  Optional<BackupOwner> owner(StoredFiles files, VolumeId id) throws IOException {
    // The others may get theirs later, in a file of its own.
    return id.backupId().isPresent() && !id.isHostBackup()
        ? cached(owners, files, id, () -> files.owner(id))
        : files.owner(id);
  }

  /** Of the configuration in a guest's backup. */
  GuestMarks marks(StoredFiles files, VolumeId id) throws IOException {
    return cached(marks, files, id, () -> GuestMarks.of(config(files, id)).unique());
  }

  private String config(StoredFiles files, VolumeId id) throws IOException {
    Optional<BackupId> stored = id.backupId();
    if (stored.isEmpty()) {
      return archives.read(files.path(id));
    }
    String name =
        stored.get().type().equals(BackupId.VM) ? BackupId.VM_CONFIG : BackupId.CONTAINER_CONFIG;
    return FileText.of(storages.datastores().backupToAttribute(id).blob(name)).text();
  }

  private static <T> T cached(Map<Key, T> known, StoredFiles files, VolumeId id, Reading<T> reading)
      throws IOException {
    Path file = id.backupId().isPresent() ? files.path(id).resolve(Manifest.FILE) : files.path(id);
    Key key = new Key(file, FileVersion.of(file));
    T value = known.get(key);
    if (value == null) {
      value = reading.get();
      if (known.size() >= ENTRIES_MAX) {
        known.clear();
      }
      known.put(key, value);
    }
    return value;
  }
}
