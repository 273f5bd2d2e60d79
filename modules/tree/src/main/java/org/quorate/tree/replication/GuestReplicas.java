package org.quorate.tree.replication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.tree.replication.ReplicaState.Gap;
import org.quorate.tree.replication.ReplicaState.Reason;

/**
 * The one answer to "can this guest start on that node from a replica?". The HA manager, its
 * explanations and forecasts, job status and migration all use it; {@link ReplicaLookup} reads it.
 *
 * @param owner the guest's node, which never has a replica
 * @param replicas by node; a node without an entry has none
 * @param overdueSeconds by node, when its job should have replaced its replica, on the clock that
 *     has dated the replica
 */
public record GuestReplicas(
    NodeName owner,
    LocalDisks disks,
    SortedMap<NodeName, ReplicaState> replicas,
    Map<NodeName, Long> overdueSeconds) {
  public GuestReplicas {
    overdueSeconds = Map.copyOf(overdueSeconds);
    replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
  }

  /** With replicas that are never overdue. */
  public GuestReplicas(
      NodeName owner, LocalDisks disks, SortedMap<NodeName, ReplicaState> replicas) {
    this(owner, disks, replicas, Map.of());
  }

  /** As {@link #overdueSeconds()}. */
  public long overdueSeconds(NodeName node) {
    return overdueSeconds.getOrDefault(node, Long.MAX_VALUE);
  }

  /** Compares a recovery point with the disks that the guest has now. */
  public static ReplicaState state(ReplicaCatalog catalog, RecoveryPoint point, LocalDisks disks) {
    return state(catalog, point, disks, _ -> Optional.empty());
  }

  /** As {@link #state(ReplicaCatalog, RecoveryPoint, LocalDisks)}, with what its node lacks. */
  static ReplicaState state(
      ReplicaCatalog catalog,
      RecoveryPoint point,
      LocalDisks disks,
      Function<String, Optional<Reason>> lack) {
    ReplicaCatalog current = catalog.following(disks);
    List<Gap> gaps = new ArrayList<>();
    for (LocalDisks.Disk disk : disks.required()) {
      neverReplicated(disk)
          .or(() -> outdated(current, point, disk))
          .or(() -> lack.apply(disk.volume()))
          .ifPresent(reason -> gaps.add(new Gap(disk.key(), reason)));
    }
    return new ReplicaState(
        point.node(), point.seconds(), point.sequence(), gaps, catalog.isCurrent(point));
  }

  /** A replica without a catalog: only its time is known. */
  static ReplicaState uncatalogued(NodeName node, long seconds, LocalDisks disks) {
    List<Gap> gaps = new ArrayList<>();
    for (LocalDisks.Disk disk : disks.required()) {
      neverReplicated(disk).ifPresent(reason -> gaps.add(new Gap(disk.key(), reason)));
    }
    return new ReplicaState(node, seconds, 0, gaps);
  }

  private static Optional<Reason> neverReplicated(LocalDisks.Disk disk) {
    return switch (disk.use()) {
      case EXCLUDED -> Optional.of(Reason.EXCLUDED);
      case HOST_DEVICE -> Optional.of(Reason.HOST_DEVICE);
      case MEMORY -> Optional.of(Reason.MEMORY);
      case DRIVE, PENDING, UNUSED -> Optional.empty();
    };
  }

  private static Optional<Reason> outdated(
      ReplicaCatalog catalog, RecoveryPoint point, LocalDisks.Disk disk) {
    Optional<RecoveryPoint.Disk> copy = point.disk(disk.volume());
    if (copy.isEmpty()) {
      return Optional.of(Reason.MISSING);
    }
    if (!catalog.holds(point, disk.volume())) {
      return Optional.of(Reason.REPLACED);
    }
    return copy.get().bytes() < disk.bytes() ? Optional.of(Reason.RESIZED) : Optional.empty();
  }

  public Optional<ReplicaState> on(NodeName node) {
    return Optional.ofNullable(replicas.get(node));
  }

  /** Whether the guest has disks that tie it to its node and the nodes of its replicas. */
  public boolean needsReplica() {
    return !disks.required().isEmpty();
  }

  /** Why the guest cannot migrate to any replica, with the remedy. */
  public Optional<Message> migrationObstacle() {
    return snapshotObstacle(disks).or(this::imageWarning);
  }

  /** About CD images on local storage; whether another node has the same file is not known. */
  public Optional<Message> imageWarning() {
    return disks.images().stream()
        .findFirst()
        .map(key ->
            Message.of(
                "replica.local-cd",
                "{key} has a CD image on local storage, which is not replicated, and a failover fails on a node without that file: eject it",
                key));
  }

  /** The part of {@link #migrationObstacle()} that is about snapshots, for any guest. */
  public static Optional<Message> snapshotObstacle(LocalDisks disks) {
    return disks.snapshots().isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "replica.local-snapshots",
                "its local disks have snapshots ({snapshots}), which are not copied: delete them first with '{program} delsnapshot'",
                disks.snapshots(),
                disks.type() == GuestType.CONTAINER ? "pct" : "qm"));
  }
}
