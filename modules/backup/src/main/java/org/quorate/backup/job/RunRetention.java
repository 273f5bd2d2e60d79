package org.quorate.backup.job;

import java.io.IOException;
import java.time.LocalDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Progress;
import org.quorate.storage.Attribution;
import org.quorate.storage.BackupName;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.BackupOwners;
import org.quorate.storage.node.BackupsInUse;

/** Prunes the backups of a guest, or of the cluster configuration, after a new one was made. */
final class RunRetention {
  private RunRetention() {}

  static void apply(GuestBackup.Run run, StoredFiles files, VolumeId made, Progress log)
      throws IOException {
    if (!run.request().prune()) {
      return;
    }
    BackupOwners owners = run.storages().backupOwners();
    Map<StoredFile, Long> own = new LinkedHashMap<>();
    int others = 0;
    for (VolumeId id : files.groupNames(made)) {
      Optional<StoredFile> file = files.find(id);
      if (file.isPresent() && run.prunable().test(file.get())) {
        Attribution found = owners.of(files, id);
        if (found.isCurrent()) {
          own.put(file.get(), found.order());
        } else {
          others++;
        }
      }
    }
    if (others > 0) {
      log.line(
          "INFO: not pruning the backups with this ID that have another or an unknown owner: "
              + others);
    }
    LocalDateTime time = BackupName.localTime(made);
    Optional<String> stored = storageRules(run);
    Retention retention =
        run.request().retention().or(() -> stored.map(Retention::parse)).orElse(Retention.KEEP_ALL);
    Map<StoredFile, String> marks =
        new BackupsInUse(run.storages()).keptIn(retention.marks(own, time));
    for (Map.Entry<StoredFile, String> mark : marks.entrySet()) {
      VolumeId id = mark.getKey().id();
      if (mark.getValue().equals("remove") && !id.equals(made)) {
        files.delete(id);
        log.line("INFO: removed backup '" + files.label(id) + "'");
      } else if (Retention.isAfter(mark.getKey(), time)) {
        log.line("INFO: '" + files.label(id) + "' is dated in the future and is not pruned");
      }
    }
  }

  private static Optional<String> storageRules(GuestBackup.Run run) throws IOException {
    return run.request().dumpDirectory().isPresent()
        ? Optional.empty()
        : run.storages().definition(run.request().storage()).option("prune-backups");
  }
}
