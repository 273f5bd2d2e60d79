package org.quorate.storage.tracking;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.storage.BackupOwner;
import org.quorate.tree.identity.ClusterIdentity;

/**
 * The backups of a datastore that may lack a {@link MissedWrite}. The guest's record decides that
 * without any change of the datastore; an annotation keeps it for other clusters and for copies.
 */
public record SuspectBackups(ChangeTracking tracking, Datastore store) {
  /** Why the backup may lack data; empty if it is not suspect, is damaged or is gone. */
  public Optional<Message> reason(BackupId id) throws IOException {
    Optional<String> mark = store.annotation(id, StoredBackup.SUSPECT);
    return (mark.isPresent() ? mark : markByRecord(id)).map(SuspectBackups::describe);
  }

  /** Annotates those of these backups that are suspect. The datastore must be writable. */
  public void mark(List<BackupId> backups) throws IOException {
    for (BackupId id : backups) {
      Optional<String> mark = markByRecord(id);
      if (mark.isPresent() && store.annotation(id, StoredBackup.SUSPECT).isEmpty()) {
        try {
          store.annotate(id, StoredBackup.SUSPECT, mark);
        } catch (InvalidInput removedMeanwhile) {
          continue;
        }
      }
    }
  }

  /** Logs a warning for each of these backups that is suspect. */
  public void warn(List<BackupId> backups, Progress log) throws IOException {
    for (BackupId id : backups) {
      reason(id).ifPresent(why -> log.warn("backup '" + id + "' is suspect: " + why));
    }
  }

  /** {@code DISK TIME}. */
  private Optional<String> markByRecord(BackupId id) throws IOException {
    if (id.type().equals(BackupId.HOST) || !VmId.isValid(id.id())) {
      return Optional.empty();
    }
    TrackingRecord record = tracking.read(VmId.parse(id.id()));
    if (record.missed().isEmpty() || store.isForeign()) {
      return Optional.empty();
    }
    try {
      Manifest manifest = store.backup(id).manifest();
      if (isOfAnotherCluster(manifest)) {
        return Optional.empty();
      }
      return record
          .affecting(manifest)
          .map(write -> write.disk() + " " + Instant.ofEpochSecond(write.found()) + "\n");
    } catch (DamagedData | InvalidInput unusable) {
      return Optional.empty();
    }
  }

  /** The record says nothing about another cluster's guest with this VMID. */
  private boolean isOfAnotherCluster(Manifest manifest) throws IOException {
    Optional<String> cluster = BackupOwner.of(manifest.attributes()).map(BackupOwner::cluster);
    return cluster.isPresent() && !cluster.equals(new ClusterIdentity(tracking.etcPve()).read());
  }

  private static Message describe(String mark) {
    String[] words = mark.strip().split(" ", 2);
    return Message.of(
        "backup.suspect",
        "it may lack data, because the backup of {time} found changes in '{disk}' that the change tracking had missed. Prefer a backup that is not suspect, or check the restored data",
        Quoted.of(words.length == 2 ? words[1] : "?"),
        Quoted.of(words[0]));
  }
}
