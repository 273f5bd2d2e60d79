package org.quorate.storage.tracking;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.datastore.format.Manifest;
import org.quorate.tree.replication.RecoveryPoint;
import org.quorate.tree.replication.SuspectReplicas;

/**
 * The resets of one guest's change tracking. A reset begins a new epoch, and no copy of a disk from
 * an earlier epoch is the base of an incremental one, whatever bitmaps and bookmarks remain. See
 * docs/internals/design/0028-changed-chunks.md.
 *
 * @param reset the epoch of the last reset of all disks; 0 for none
 * @param resized by key, the epoch of each disk's last resize, or of the last time that it was
 *     shared
 * @param staleReplicas {@code POINT VOLUME} for each local replica from an earlier epoch
 * @param missed the oldest first
 * @param suspectReplicas as in {@link SuspectReplicas}
 */
public record TrackingRecord(
    long reset,
    Map<String, Long> resized,
    Set<String> staleReplicas,
    List<MissedWrite> missed,
    Set<String> suspectReplicas) {
  public static final TrackingRecord NONE =
      new TrackingRecord(0, Map.of(), Set.of(), List.of(), Set.of());

  /** For each disk, since {@code /etc/pve} is small. Beyond it, the two oldest are merged. */
  private static final int MAX_MISSED = 8;

  public TrackingRecord {
    resized = Collections.unmodifiableMap(new TreeMap<>(resized));
    staleReplicas = Collections.unmodifiableSet(new TreeSet<>(staleReplicas));
    missed = List.copyOf(missed);
    suspectReplicas =
        Collections.unmodifiableSet(
            new TreeSet<>(Objects.requireNonNullElse(suspectReplicas, Set.of())));
  }

  /** The epoch that the newest missed write has begun; 0 if there was none. */
  public long lastMissedWrite() {
    return missed.isEmpty() ? 0 : missed.getLast().epoch();
  }

  /** Grows with each reset of the disk; 0 before the first. */
  public long epoch(String disk) {
    return Math.max(reset, resized.getOrDefault(disk, 0L));
  }

  /** For names of bitmaps that derive from a guest's generation: differs in each epoch. */
  public String generation(String ofGuest, String disk) {
    return epoch(disk) == 0 ? ofGuest : ofGuest + "." + epoch(disk);
  }

  /** Whether a local replica's volume is from an earlier epoch. */
  public boolean isStale(String point, String volume) {
    return staleReplicas.contains(point + " " + volume);
  }

  /** Why a backup of the guest is suspect, if it is. */
  public Optional<MissedWrite> affecting(Manifest backup) {
    return missed.stream().filter(write -> write.affects(backup)).findFirst();
  }

  boolean hasMissedWriteAfter(String disk, long epoch) {
    return missed.stream().anyMatch(write -> write.disk().equals(disk) && write.epoch() > epoch);
  }

  /** The clock only keeps an epoch from being used again after this record was lost. */
  long nextEpoch(long nowMillis) {
    long last = resized.values().stream().reduce(reset, Math::max);
    return Math.max(last + 1, nowMillis);
  }

  /**
   * @param replicas all that the guest has
   */
  TrackingRecord withReset(long epoch, List<RecoveryPoint> replicas) {
    return new TrackingRecord(epoch, resized, volumesOf(replicas), missed, suspectReplicas);
  }

  TrackingRecord withResize(String disk, long epoch) {
    Map<String, Long> all = new TreeMap<>(resized);
    all.put(disk, epoch);
    return new TrackingRecord(reset, all, staleReplicas, missed, suspectReplicas);
  }

  /**
   * @param replicas all that the guest has
   * @param soundBytes a replica of the volume that is no larger stays a base
   */
  TrackingRecord withStale(String volume, List<RecoveryPoint> replicas, long soundBytes) {
    Set<String> stale = new TreeSet<>(staleReplicas);
    stale.retainAll(volumesOf(replicas));
    replicas.stream()
        .filter(point -> point.disk(volume).filter(copy -> copy.bytes() > soundBytes).isPresent())
        .forEach(point -> stale.add(point.id() + " " + volume));
    return new TrackingRecord(reset, resized, stale, missed, suspectReplicas);
  }

  /** A container's replicas are compared with its volumes, and rely on no tracking. */
  TrackingRecord with(MissedWrite write, List<RecoveryPoint> replicas) {
    Set<String> suspects =
        write.disk().equals(DiskLineage.FILES)
            ? Set.of()
            : replicas.stream().map(RecoveryPoint::id).collect(Collectors.toSet());
    List<MissedWrite> all = new ArrayList<>(missed);
    List<MissedWrite> own = all.stream().filter(one -> one.disk().equals(write.disk())).toList();
    if (own.size() >= MAX_MISSED) {
      all.set(all.indexOf(own.get(1)), own.get(1).including(own.getFirst()));
      all.remove(own.getFirst());
    }
    all.add(write);
    return new TrackingRecord(reset, resized, staleReplicas, all, suspects);
  }

  private static Set<String> volumesOf(List<RecoveryPoint> replicas) {
    Set<String> all = new TreeSet<>();
    replicas.forEach(
        point -> point.disks().keySet().forEach(volume -> all.add(point.id() + " " + volume)));
    return all;
  }
}
