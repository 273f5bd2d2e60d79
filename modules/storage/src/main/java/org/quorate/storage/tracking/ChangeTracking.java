package org.quorate.storage.tracking;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.json.StoredJson;
import org.quorate.storage.VolumeId;
import org.quorate.storage.usage.Reference;
import org.quorate.tree.Mount;
import org.quorate.tree.batch.ReplicatedWrite;
import org.quorate.tree.replication.RecoveryPoint;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaCatalogText;
import org.quorate.tree.replication.SuspectReplicas;
import tools.jackson.core.JacksonException;

/**
 * The guests' {@link TrackingRecord} files. They are in {@code /etc/pve}, so a reset is one durable
 * write that needs neither QEMU nor a datastore, and holds on every node. Only a guest's node
 * changes its record, while the guest is locked; other nodes leave it {@link SharingNotes}.
 */
public record ChangeTracking(Path etcPve) {
  private static final String DIRECTORY = SuspectReplicas.DIRECTORY;

  /** A backup changes a record without the guest's lock file, and from several threads. */
  private static final ReentrantLock CHANGING = new ReentrantLock();

  private interface Change {
    TrackingRecord apply(TrackingRecord record, long epoch, List<RecoveryPoint> replicas);
  }

  private Path file(VmId guest) {
    return etcPve.resolve(DIRECTORY).resolve(guest.toString());
  }

  /** A damaged record stands for a reset of all disks and replicas. */
  public TrackingRecord read(VmId guest) throws IOException {
    Optional<String> text = Mount.file(file(guest)).map(FileText::text);
    if (text.isEmpty()) {
      return TrackingRecord.NONE;
    }
    Optional<TrackingRecord> intact = parse(text.get());
    return intact.isPresent()
        ? intact.get()
        : TrackingRecord.NONE.withReset(
            1 + Integer.toUnsignedLong(text.get().hashCode()), replicas(guest));
  }

  /**
   * The record for a new copy of the guest's disks: each disk that another guest has had since the
   * last one begins a new epoch. Call with the guest locked.
   */
  public TrackingRecord beginCopy(VmId guest) throws IOException {
    SharingNotes notes = new SharingNotes(etcPve);
    List<SharingNotes.Note> shared = notes.of(guest);
    for (SharingNotes.Note note : shared) {
      endEpoch(guest, note.disk(), note.volume(), -1);
    }
    notes.remove(shared);
    return read(guest);
  }

  /**
   * Ends the tracking of disks that a second guest is about to get, start with or give up. Unlike
   * all other changes, it can be made on any node. While both guests have a disk, each copy finds
   * that out itself.
   */
  public void noteSecondGuest(List<Reference> disks) throws IOException {
    for (Reference disk : disks) {
      Optional<VolumeId> volume = disk.volume();
      if (volume.isPresent() && disk.key().matches("[a-z]+[0-9]*")) {
        new SharingNotes(etcPve).add(disk.guest(), disk.key(), volume.get());
      }
    }
  }

  private static Optional<TrackingRecord> parse(String text) {
    try {
      return Optional.ofNullable(StoredJson.read(text, TrackingRecord.class));
    } catch (JacksonException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  /** Those of all nodes' guests, and of destroyed guests with suspect backups. */
  public Map<VmId, TrackingRecord> all() throws IOException {
    Map<VmId, TrackingRecord> all = new TreeMap<>();
    for (Path file : Mount.list(etcPve.resolve(DIRECTORY))) {
      String name = String.valueOf(file.getFileName());
      if (VmId.isValid(name)) {
        all.put(VmId.parse(name), read(VmId.parse(name)));
      }
    }
    return all;
  }

  /** Makes each datastore, replica and remote read or compare all of the guest's disks once. */
  public void reset(VmId guest) throws IOException {
    var unused = change(guest, TrackingRecord::withReset);
  }

  /**
   * As {@link #reset}: whatever has bypassed one disk's tracking may have bypassed the others'.
   *
   * @param write gets the new epoch
   */
  TrackingRecord missed(VmId guest, LongFunction<MissedWrite> write) throws IOException {
    return change(
        guest,
        (record, epoch, replicas) ->
            record.withReset(epoch, replicas).with(write.apply(epoch), replicas));
  }

  /** As {@link #reset}, for a disk that another program has resized, and may have truncated. */
  public void resized(VmId guest, String disk, VolumeId volume) throws IOException {
    growing(guest, disk, volume, -1);
  }

  /** As {@link #resized}, for a disk that something else than the guest may be writing to. */
  public void shared(VmId guest, String disk, VolumeId volume) throws IOException {
    resized(guest, disk, volume);
  }

  /**
   * As {@link #resized}, before a disk grows. A local replica remains a base unless it is larger
   * than the disk: it cannot take over until its next sync, which therefore has to be short.
   *
   * @param bytes the disk's present size
   */
  public void growing(VmId guest, String disk, VolumeId volume, long bytes) throws IOException {
    endEpoch(guest, disk, volume.own().toString(), bytes);
  }

  private void endEpoch(VmId guest, String disk, String volume, long soundBytes)
      throws IOException {
    var unused =
        change(
            guest,
            (record, epoch, replicas) ->
                record.withResize(disk, epoch).withStale(volume, replicas, soundBytes));
  }

  /** Removes the record of a destroyed guest, unless its backups may need it. */
  public void retire(VmId guest) throws IOException {
    SharingNotes notes = new SharingNotes(etcPve);
    notes.remove(notes.of(guest));
    if (Files.exists(file(guest)) && read(guest).missed().isEmpty()) {
      Files.deleteIfExists(file(guest));
    }
  }

  private TrackingRecord change(VmId guest, Change change) throws IOException {
    CHANGING.lock();
    try {
      TrackingRecord before = read(guest);
      TrackingRecord after =
          change.apply(before, before.nextEpoch(System.currentTimeMillis()), replicas(guest));
      Files.createDirectories(etcPve.resolve(DIRECTORY));
      ReplicatedWrite.replace(
          file(guest), (StoredJson.text(after) + "\n").getBytes(StandardCharsets.UTF_8));
      return after;
    } finally {
      CHANGING.unlock();
    }
  }

  private List<RecoveryPoint> replicas(VmId guest) throws IOException {
    return Mount.file(etcPve.resolve(ReplicaCatalog.path(guest)))
        .map(file -> ReplicaCatalogText.parse(file.text()).points())
        .orElse(List.of());
  }
}
