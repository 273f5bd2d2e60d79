package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Upid;
import org.quorate.storage.Content;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFile;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryStorage;

/**
 * Keeps every node from removing a backup while it is restored. A removal that has passed its check
 * came first, and the restore then fails without changing its guest.
 */
public record BackupsInUse(Storages storages) {
  /** Has no effect on a file that is on no storage. */
  public VolumeReservations.Hold hold(Optional<Upid> task, Path backup) throws IOException {
    Optional<VolumeId> stored = storages.datastores().volumeAt(backup);
    List<VolumeId> names = stored.isPresent() ? List.of(stored.get()) : archiveNames(backup);
    return storages.reservations().holdToRead(task, names);
  }

  private List<VolumeId> archiveNames(Path archive) throws IOException {
    return storages.config().storages().stream()
        .filter(StorageDefinition::isDirectory)
        .flatMap(storage -> archiveName(storage, archive.normalize()).stream())
        .toList();
  }

  private static Optional<VolumeId> archiveName(StorageDefinition storage, Path archive) {
    try {
      VolumeId name =
          new VolumeId(storage.id(), Content.BACKUP.word() + "/" + archive.getFileName());
      return Optional.of(name)
          .filter(id -> new DirectoryStorage(storage).path(id).normalize().equals(archive));
    } catch (InvalidInput noVolumeName) {
      return Optional.empty();
    }
  }

  /** Returns the marks of a retention with {@code keep} for the backups that are being restored. */
  public Map<StoredFile, String> keptIn(Map<StoredFile, String> marks) throws IOException {
    Map<StoredFile, String> result = new LinkedHashMap<>(marks);
    for (Map.Entry<StoredFile, String> mark : result.entrySet()) {
      if (mark.getValue().equals("remove")
          && storages.reservations().reader(mark.getKey().id()).isPresent()) {
        mark.setValue("keep");
      }
    }
    return result;
  }
}
