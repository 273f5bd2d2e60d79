package org.quorate.tree.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * The identities of a replicated guest and its disks, and the recovery points that other nodes
 * hold. Guest ids and volume names are reused; identities are not. Only the guest's node changes
 * it. See docs/internals/design/0014-replication.md; {@link ReplicaCatalogText} has the file
 * format.
 *
 * @param guest random, and gone with the guest
 * @param generation as {@link LocalDisks#generation()} when the disks got their identities
 * @param sequence the last one given to a recovery point
 * @param owner the node that last wrote it, which had the guest's disks then
 * @param disks the identity of each volume that was ever sent and is still the same disk
 * @param points for each node at most one complete point, and one that may have arrived since
 * @param currentFrom the disks have not changed since before the point with this sequence; 0 if
 *     they may be changing
 */
public record ReplicaCatalog(
    String guest,
    String generation,
    long sequence,
    Optional<NodeName> owner,
    SortedMap<String, String> disks,
    List<RecoveryPoint> points,
    long currentFrom) {
  /** Stands in for the id of an adopted point. */
  private static final String ADOPTED = "0".repeat(16);

  public ReplicaCatalog {
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
    points =
        points.stream()
            .sorted(
                Comparator.comparing(RecoveryPoint::node).thenComparing(RecoveryPoint::sequence))
            .toList();
  }

  /** The file's path below {@code /etc/pve}. */
  public static String path(VmId vmid) {
    return "replicas/" + vmid;
  }

  /** Of a guest that has no replicas yet. */
  public static ReplicaCatalog empty(String guest, LocalDisks config) {
    return new ReplicaCatalog(
        guest, config.generation(), 0, Optional.empty(), new TreeMap<>(), List.of(), 0);
  }

  /** Changes when the guest is destroyed, restored or rolled back. */
  public String identity() {
    return guest + "-" + generation;
  }

  /**
   * Drops the identities of disks that left the configuration or are being rewritten. A later
   * volume with the same name is another disk.
   */
  public ReplicaCatalog following(LocalDisks config) {
    SortedMap<String, String> same = new TreeMap<>(disks);
    boolean continuous = generation.equals(config.generation()) && !config.rewriting();
    same.keySet().removeIf(volume -> !continuous || config.disk(volume).isEmpty());
    return new ReplicaCatalog(
        guest, config.generation(), sequence, owner, same, points, currentFrom);
  }

  /** Ends the identities of these volumes, which are other disks now. */
  public ReplicaCatalog forgetting(Set<String> volumes) {
    SortedMap<String, String> same = new TreeMap<>(disks);
    same.keySet().removeAll(volumes);
    return new ReplicaCatalog(guest, generation, sequence, owner, same, points, currentFrom);
  }

  /** Gives an identity to each of these volumes that has none. */
  public ReplicaCatalog identifying(Collection<String> volumes, Supplier<String> random) {
    SortedMap<String, String> all = new TreeMap<>(disks);
    volumes.forEach(volume -> all.computeIfAbsent(volume, unknown -> random.get()));
    return new ReplicaCatalog(guest, generation, sequence, owner, all, points, currentFrom);
  }

  public Optional<RecoveryPoint> point(NodeName node, String id) {
    return points.stream().filter(p -> p.node().equals(node) && p.id().equals(id)).findFirst();
  }

  /** The last point that the node confirmed. */
  public Optional<RecoveryPoint> replica(NodeName node) {
    return points.stream().filter(p -> p.node().equals(node) && p.complete()).findFirst();
  }

  /** Whether the point's copy of the volume is of the disk that has this name now. */
  public boolean holds(RecoveryPoint point, String volume) {
    return point.disk(volume).filter(disk -> disk.identity().equals(disks.get(volume))).isPresent();
  }

  /**
   * Records a point before any of it is sent.
   *
   * @param bytes the size of each volume; all of them have an identity
   */
  public ReplicaCatalog sending(
      NodeName node, int job, String id, long seconds, Map<String, Long> bytes) {
    List<RecoveryPoint> all = new ArrayList<>(points);
    all.removeIf(point -> point.node().equals(node) && !point.complete());
    // A replica that a deleted job left elsewhere is not one of the job that reuses its number.
    all.replaceAll(p -> p.job() == job && !p.node().equals(node) ? p.withoutJob() : p);
    all.add(new RecoveryPoint(node, job, id, seconds, sequence + 1, false, false, copies(bytes)));
    return new ReplicaCatalog(guest, generation, sequence + 1, owner, disks, all, currentFrom);
  }

  /**
   * Records what a node reports. Its earlier points are gone; a later one may still arrive.
   *
   * @param id its replica's point; one that this catalog does not list counts as no replica
   * @param present the volumes of that point that it still has
   */
  public ReplicaCatalog reported(NodeName node, Optional<String> id, Set<String> present) {
    Optional<RecoveryPoint> known = id.flatMap(one -> point(node, one));
    long reached = known.map(RecoveryPoint::sequence).orElse(-1L);
    List<RecoveryPoint> all = new ArrayList<>(points);
    all.removeIf(p -> p.node().equals(node) && (p.complete() || p.sequence() <= reached));
    known.ifPresent(point -> all.add(point.confirmed(present)));
    return with(all);
  }

  /**
   * Lists a replica made before there were catalogs. Only its time is known, so it is taken to hold
   * the disks that the guest needs now, and is never the basis of an incremental sync.
   *
   * @param bytes the size of each volume; all of them have an identity
   */
  public ReplicaCatalog adopting(NodeName node, int job, long seconds, Map<String, Long> bytes) {
    List<RecoveryPoint> all = new ArrayList<>(without(node).points);
    all.add(new RecoveryPoint(node, job, ADOPTED, seconds, 0, true, false, copies(bytes)));
    return with(all);
  }

  /** Records how the sync of the point with this ID went. */
  public ReplicaCatalog timed(String id, SyncTiming timing) {
    return with(
        points.stream().map(point -> point.id().equals(id) ? point.with(timing) : point).toList());
  }

  /** The id under which a node's recovery point is listed: its own, unless it was adopted. */
  public String listedId(NodeName node, String id, long seconds) {
    return point(node, ADOPTED).filter(point -> point.seconds() == seconds).isPresent()
            && point(node, id).isEmpty()
        ? ADOPTED
        : id;
  }

  /** After a migration to a replica, the disks that stay on the source are that same point. */
  public ReplicaCatalog leaving(NodeName source, NodeName target) {
    List<RecoveryPoint> all = new ArrayList<>(without(source).points);
    replica(target).ifPresent(point -> all.add(point.on(source)));
    return with(all);
  }

  /**
   * The guest starts from a node's replica, which stops being one. Newer points elsewhere now hold
   * writes that the guest does not have.
   *
   * @param fromSequence 0 if unknown; the times are compared then
   */
  public ReplicaCatalog resumedFrom(NodeName node, long fromSequence, long fromSeconds) {
    List<RecoveryPoint> all = new ArrayList<>();
    for (RecoveryPoint point : without(node).points) {
      boolean newer =
          point.sequence() > 0 && fromSequence > 0
              ? point.sequence() > fromSequence
              : point.seconds() > fromSeconds;
      all.add(newer ? point.asDiverged() : point);
    }
    return with(all);
  }

  /** The guest goes on without a disk that these points hold, so they may be its only copies. */
  public ReplicaCatalog diverging(Predicate<RecoveryPoint> which) {
    return with(
        points.stream().map(point -> which.test(point) ? point.asDiverged() : point).toList());
  }

  /** The guest's disks are on that node now. */
  public ReplicaCatalog ownedBy(NodeName node) {
    return new ReplicaCatalog(
        guest, generation, sequence, Optional.of(node), disks, points, currentFrom);
  }

  /** Nothing writes to the guest's disks, so the points from the next one on are current. */
  public ReplicaCatalog atRest() {
    return currentFrom > 0
        ? this
        : new ReplicaCatalog(guest, generation, sequence, owner, disks, points, sequence + 1);
  }

  /** The guest's disks may be written to, so no point is current. */
  public ReplicaCatalog inUse() {
    return new ReplicaCatalog(guest, generation, sequence, owner, disks, points, 0);
  }

  /** Whether the point is known to hold the guest's last write. */
  public boolean isCurrent(RecoveryPoint point) {
    return currentFrom > 0 && point.sequence() >= currentFrom;
  }

  /** The node has no replica. */
  public ReplicaCatalog without(NodeName node) {
    return with(points.stream().filter(Predicate.not(p -> p.node().equals(node))).toList());
  }

  private SortedMap<String, RecoveryPoint.Disk> copies(Map<String, Long> bytes) {
    SortedMap<String, RecoveryPoint.Disk> sent = new TreeMap<>();
    disks.forEach((volume, identity) -> {
      Long size = bytes.get(volume);
      if (size != null) {
        sent.put(volume, new RecoveryPoint.Disk(identity, size));
      }
    });
    return sent;
  }

  private ReplicaCatalog with(List<RecoveryPoint> all) {
    return new ReplicaCatalog(guest, generation, sequence, owner, disks, all, currentFrom);
  }
}
