package org.quorate.storage.tracking;

import java.time.Duration;
import java.util.Objects;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.format.Manifest;

/**
 * A backup has found that change tracking missed a write. Times are those in the names of backups,
 * in seconds since 1970.
 *
 * @param disk its key, or {@link DiskLineage#FILES}
 * @param since the disk's last full read, which the write has followed
 * @param found the time of the backup that found it
 * @param epoch the one that began then
 * @param storage the datastore of that backup
 * @param node on which it ran
 */
public record MissedWrite(
    String disk, long since, long found, long epoch, String storage, String node) {
  /**
   * For clocks that differ. Beyond it, a backup of an earlier epoch is by a cluster or release that
   * does not know this one.
   */
  private static final Duration MAX_SKEW = Duration.ofDays(1);

  public MissedWrite {
    Objects.requireNonNull(disk);
    Objects.requireNonNull(storage);
    Objects.requireNonNull(node);
  }

  /** The type of its guest's backups. */
  public String backupType() {
    return disk.equals(DiskLineage.FILES) ? BackupId.CONTAINER : BackupId.VM;
  }

  /** Whether a backup of its guest, in any datastore, may lack the write. */
  boolean affects(Manifest backup) {
    DiskLineage lineage = DiskLineage.of(backup, disk);
    long time = DiskLineage.seconds(backup);
    boolean sameChain = since > 0 && lineage.fullRead() == since;
    return backup.backup().startsWith(backupType() + "/")
        && lineage.increments() > 0
        && lineage.epoch() < epoch
        && (sameChain || (time >= since && time <= found + MAX_SKEW.toSeconds()));
  }

  /** One that affects the backups of this one and of an earlier one of the same disk. */
  MissedWrite including(MissedWrite earlier) {
    return new MissedWrite(
        disk, Math.min(since, earlier.since), Math.max(found, earlier.found), epoch, storage, node);
  }
}
