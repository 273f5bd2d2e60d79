package org.quorate.api.rights;

import java.io.IOException;
import java.nio.file.Files;
import java.time.ZoneId;
import java.util.Optional;
import org.quorate.api.Call;
import org.quorate.model.VmId;
import org.quorate.storage.Attribution;
import org.quorate.storage.BackupName;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.BackupOwners;
import org.quorate.storage.node.Storages;
import org.quorate.tree.identity.GuestUid;

/** Which of the backups with a VMID the privilege {@code VM.Backup} on that VMID covers. */
final class BackupAccess {
  private BackupAccess() {}

  /**
   * Those of the guest that has the VMID. On a free one, the privilege is granted to restore its
   * last guest. On {@code /vms}, it covers all that are not another cluster's.
   */
  static boolean permits(Call call, Storages storages, VolumeId backup, VmId vmid)
      throws IOException {
    StoredFiles files = storages.stored(backup.storage());
    BackupOwners owners = storages.backupOwners();
    Attribution found = owners.of(files, backup);
    if (found.kind() == Attribution.Kind.OTHER_CLUSTER) {
      return false;
    } else if (call.may("/vms", "VM.Backup")) {
      return true;
    }
    Optional<GuestUid> last = owners.guests(vmid).last();
    if (last.isPresent() && !last.equals(found.guest()) && !Files.notExists(files.path(backup))) {
      return false;
    }
    return (last.isPresent() && found.recorded()) || !predatesGuest(call, files, backup, vmid);
  }

  /** For a backup that names no owner; a time can only rule it out. */
  private static boolean predatesGuest(Call call, StoredFiles files, VolumeId backup, VmId vmid)
      throws IOException {
    Optional<Long> made = BackupName.seconds(backup.toString(), ZoneId.systemDefault());
    Optional<Long> claimed = made.isPresent() ? call.claimed(vmid, made.get()) : call.claimed(vmid);
    return claimed.isPresent()
        && files.find(backup).map(StoredFile::changedSeconds).orElse(0L) <= claimed.get();
  }
}
