package org.quorate.tree.replication;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.NodeName;

/**
 * One point-in-time copy of a guest's disks on one node.
 *
 * @param id random; the node's own record of its replica has the same one
 * @param seconds since 1970, for display and for age limits
 * @param sequence orders a guest's recovery points without relying on clocks
 * @param complete whether the node confirmed it; otherwise it may or may not have arrived
 * @param diverged whether it holds writes that the guest lost, with a disk or by failing over to an
 *     older point
 * @param disks by volume
 * @param timing empty if it was not recorded
 */
public record RecoveryPoint(
    NodeName node,
    int job,
    String id,
    long seconds,
    long sequence,
    boolean complete,
    boolean diverged,
    SortedMap<String, Disk> disks,
    Optional<SyncTiming> timing) {
  /** The highest number that a job can have, which none has in practice. */
  private static final int NO_JOB = 999_999_999;

  /** The identity and size of the disk that a volume's copy was made from. */
  public record Disk(String identity, long bytes) {}

  public RecoveryPoint {
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
  }

  public RecoveryPoint(
      NodeName node,
      int job,
      String id,
      long seconds,
      long sequence,
      boolean complete,
      boolean diverged,
      SortedMap<String, Disk> disks) {
    this(node, job, id, seconds, sequence, complete, diverged, disks, Optional.empty());
  }

  public Optional<Disk> disk(String volume) {
    return Optional.ofNullable(disks.get(volume));
  }

  /** Whether it has a copy of that disk. */
  public boolean holds(LocalData.Disk disk) {
    return disk(disk.volume()).filter(copy -> copy.identity().equals(disk.identity())).isPresent();
  }

  /** Confirmed by its node, which has only these of its volumes. */
  RecoveryPoint confirmed(Set<String> present) {
    SortedMap<String, Disk> kept = new TreeMap<>(disks);
    kept.keySet().retainAll(present);
    return new RecoveryPoint(node, job, id, seconds, sequence, true, diverged, kept, timing);
  }

  RecoveryPoint withoutJob() {
    return new RecoveryPoint(
        node, NO_JOB, id, seconds, sequence, complete, diverged, disks, timing);
  }

  RecoveryPoint asDiverged() {
    return new RecoveryPoint(node, job, id, seconds, sequence, complete, true, disks, timing);
  }

  RecoveryPoint on(NodeName other) {
    return new RecoveryPoint(other, job, id, seconds, sequence, complete, diverged, disks, timing);
  }

  RecoveryPoint with(SyncTiming known) {
    return new RecoveryPoint(
        node, job, id, seconds, sequence, complete, diverged, disks, Optional.of(known));
  }
}
