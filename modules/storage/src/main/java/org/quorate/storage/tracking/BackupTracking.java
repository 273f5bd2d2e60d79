package org.quorate.storage.tracking;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.StoredBackup;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/**
 * Applies a guest's {@link TrackingRecord} to one new backup of a VM or container in a datastore:
 * whether the previous backup is a base, and what follows when it differs from the disk.
 */
public final class BackupTracking {
  /**
   * The manifest attribute with the disks in which a backup has found a missed write. It is an
   * annotation of the previous backup too, for a node that could not change the record.
   */
  public static final String MISMATCH = "bitmap-mismatch";

  private final ChangeTracking tracking;
  private final NodeName node;
  private final StorageId storage;
  private final BackupId name;
  private final VmId guest;

  /** Those in which this backup has found a missed write. */
  private final Set<String> mismatches = new TreeSet<>();

  /** Those of them that the record has. */
  private final Set<String> recorded = new HashSet<>();

  /** The disks that are stored; empty for one that was read in full. */
  private final Map<String, Optional<DiskLineage>> stored = new HashMap<>();

  /** Read by {@link #begin}, and replaced when this backup changes it. */
  private TrackingRecord record = TrackingRecord.NONE;

  /** Set by {@link #follow}. */
  private Optional<StoredBackup> previous = Optional.empty();

  /**
   * @param name of the new backup
   */
  public BackupTracking(ChangeTracking tracking, NodeName node, StorageId storage, BackupId name) {
    this.tracking = tracking;
    this.node = node;
    this.storage = storage;
    this.name = name;
    this.guest = VmId.parse(name.id());
  }

  /** Call with the guest locked, before anything of it is read. */
  public synchronized void begin() throws IOException {
    record = tracking.beginCopy(guest);
  }

  /** Names the backup that this one builds on, and records a mismatch that is only noted there. */
  public void follow(StoredBackup backup) throws IOException {
    Optional<String> noted = backup.store().annotation(backup.id(), MISMATCH);
    synchronized (this) {
      previous = Optional.of(backup);
      for (String disk : noted.map(keys -> List.of(keys.split(",", -1))).orElse(List.of())) {
        if (disk.matches("[a-z]{1,12}[0-9]{0,3}")
            && !record.hasMissedWriteAfter(disk, lineage(disk).epoch())) {
          recordMissed(disk);
        }
      }
    }
  }

  /** Of the previous backup. */
  public synchronized DiskLineage lineage(String disk) {
    return previous
        .map(backup -> DiskLineage.of(backup.manifest(), disk))
        .orElse(new DiskLineage(0, 0, 0));
  }

  /** Why the disk must be read in full although its changes seem to be known; empty if not. */
  public synchronized Optional<String> whyReset(String disk) {
    long epoch = lineage(disk).epoch();
    if (epoch == record.epoch(disk)) {
      return Optional.empty();
    }
    if (record.missed().stream().anyMatch(write -> write.epoch() > epoch)) {
      return Optional.of("the change tracking of this guest has missed a write");
    }
    return Optional.of(
        isResized(disk)
            ? "it was resized or shared since the previous backup"
            : "its change tracking was reset since the previous backup");
  }

  /** Whether an untracked difference from the previous backup would be a new missed write. */
  public synchronized boolean isComparable(String disk) {
    return !isResized(disk) && !record.hasMissedWriteAfter(disk, lineage(disk).epoch());
  }

  private boolean isResized(String disk) {
    return record.resized().getOrDefault(disk, 0L) > lineage(disk).epoch();
  }

  /**
   * Ends all tracking of the guest's disks, and makes the backups since the disk's last full read
   * suspect. It can be repeated, and does not access the datastore.
   */
  public synchronized void missed(String disk) throws IOException {
    mismatches.add(disk);
    if (!recorded.contains(disk)) {
      recordMissed(disk);
      recorded.add(disk);
    }
  }

  private void recordMissed(String disk) throws IOException {
    long since = lineage(disk).fullRead();
    try {
      record =
          tracking.missed(
              guest,
              epoch ->
                  new MissedWrite(disk, since, seconds(), epoch, storage.value(), node.value()));
    } catch (IOException failed) {
      throw new ExplainedIOException(
          Message.of(
              "backup.missed-write-unrecorded",
              "cannot record that the change tracking has missed a write to '{disk}': {reason}. When this node has quorum, run 'vzdump {vmid} --storage {storage} --full-read 1'",
              disk,
              ErrorText.message(failed),
              guest,
              storage));
    }
  }

  /** Annotates this datastore's backups after {@link #missed}, also if that has failed. */
  public void annotate(Datastore store) throws IOException {
    Optional<StoredBackup> base;
    String disks;
    synchronized (this) {
      base = previous;
      disks = String.join(",", mismatches);
    }
    if (base.isPresent() && store.contains(base.get().id())) {
      store.annotate(base.get().id(), MISMATCH, Optional.of(disks));
    }
    new SuspectBackups(tracking, store).mark(store.list(name.type(), name.id()));
  }

  /** The new backup has read all of the disk. */
  public synchronized void readInFull(String disk) {
    stored.put(disk, Optional.empty());
  }

  /** The new backup has read only the disk's changes since the previous one. */
  public synchronized void readChanges(String disk) {
    stored.put(disk, Optional.of(lineage(disk).next()));
  }

  /** Call before the commit. A disk that was read in full outlives this backup's own resets. */
  public synchronized void addTo(BackupWriter writer) {
    stored.forEach((disk, lineage) ->
        lineage.orElse(new DiskLineage(record.epoch(disk), 0, seconds())).addTo(writer, disk));
    if (!mismatches.isEmpty()) {
      writer.attribute(MISMATCH, String.join(",", mismatches));
    }
  }

  private long seconds() {
    return name.time().getEpochSecond();
  }
}
