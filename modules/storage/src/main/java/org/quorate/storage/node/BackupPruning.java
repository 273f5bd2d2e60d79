package org.quorate.storage.node;

import java.io.IOException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.storage.Attribution;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.tree.identity.GuestUid;

/** Applies a retention policy to the backups on one storage. */
public final class BackupPruning {
  /** Selects the backups that the caller may remove. */
  @FunctionalInterface
  public interface Filter {
    boolean accepts(StoredFile backup) throws IOException;
  }

  private final Storages storages;
  private final StorageId storage;

  public BackupPruning(Storages storages, StorageId storage) {
    this.storages = storages;
    this.storage = storage;
  }

  /**
   * Returns {@link Retention#marks} for the backups of this guest type and guest, if given. Each
   * guest that had a VMID counts separately, and what this cluster has not made is kept.
   */
  public Map<StoredFile, String> mark(
      Retention retention, Optional<String> type, Optional<String> vmid, Filter filter)
      throws IOException {
    StoredFiles files = storages.stored(storage);
    files.requireContent(Content.BACKUP);
    List<StoredFile> backups = new ArrayList<>();
    for (StoredFile file : files.list(Content.BACKUP)) {
      if (isAsked(file, type, vmid) && filter.accepts(file)) {
        backups.add(file);
      }
    }
    BackupOwners owners = storages.backupOwners();
    Map<StoredFile, String> marks = new LinkedHashMap<>();
    Map<Optional<GuestUid>, Map<StoredFile, Long>> guests = new LinkedHashMap<>();
    for (StoredFile file : backups) {
      Attribution found = owners.of(files, file.id());
      if (found.isOfThisCluster()) {
        guests.computeIfAbsent(found.guest(), _ -> new LinkedHashMap<>()).put(file, found.order());
      } else {
        marks.putAll(Retention.KEEP_ALL.marks(List.of(file), LocalDateTime.now()));
      }
    }
    for (Map<StoredFile, Long> own : guests.values()) {
      marks.putAll(retention.marks(own, LocalDateTime.now()));
    }
    return new BackupsInUse(storages).keptIn(marks);
  }

  private static boolean isAsked(StoredFile file, Optional<String> type, Optional<String> vmid) {
    Optional<BackupName> name = BackupName.parse(file.id().name());
    return type.map(one -> file.backupType().equals(Optional.of(one))).orElse(true)
        && vmid.map(one -> name.filter(n -> n.vmid().toString().equals(one)).isPresent())
            .orElse(true);
  }

  /** Logs each mark and deletes the backups that are marked {@code remove}. */
  public void prune(Map<StoredFile, String> marks, Progress log) throws IOException {
    StoredFiles files = storages.stored(storage);
    for (Map.Entry<StoredFile, String> mark : marks.entrySet()) {
      log.line(mark.getValue() + " " + mark.getKey().id());
      if (mark.getValue().equals("remove")) {
        files.delete(mark.getKey().id());
      }
    }
  }
}
