package org.quorate.api.storage;

import java.util.Optional;
import org.quorate.storage.BackupName;
import org.quorate.storage.StoredFile;

/** What a prune would do with a backup. */
public record PruneMark(String volid, long ctime, String mark, String type, Optional<Long> vmid) {
  static PruneMark of(StoredFile file, String mark) {
    Optional<BackupName> name = BackupName.parse(file.id().name());
    return new PruneMark(
        file.id().toString(),
        file.createdSeconds(),
        mark,
        file.backupType().orElse("unknown"),
        name.map(backup -> (long) backup.vmid().value()));
  }
}
