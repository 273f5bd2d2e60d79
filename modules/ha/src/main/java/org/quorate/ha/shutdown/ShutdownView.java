package org.quorate.ha.shutdown;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.model.NodeName;

/**
 * The cluster as a node that shuts down sees it, and what follows from that.
 *
 * @param others the other members
 * @param withHaGuests nodes that have active HA services, and so lose them with their quorum
 * @param witnessVotes whether the quorum device votes now
 * @param servesStorage whether the nodes are each other's storage servers (Ceph)
 * @param withHungDisk members whose votes cannot be relied on
 */
public record ShutdownView(
    NodeName self,
    ConfiguredVotes votes,
    boolean quorate,
    Map<NodeName, ShutdownPhase> others,
    Set<NodeName> withHaGuests,
    boolean witnessVotes,
    boolean servesStorage,
    Set<NodeName> withHungDisk) {

  /**
   * How long a node keeps its vote for nodes that are not shutting down. UPS clients poll, so the
   * nodes of one cluster begin some seconds apart.
   */
  public static final long GRACE_MS = 60_000;

  public ShutdownView {
    others = Map.copyOf(others);
    withHaGuests = Set.copyOf(withHaGuests);
    withHungDisk = Set.copyOf(withHungDisk);
  }

  /**
   * Whether the nodes that are not shutting down will have quorum, and so can take guests over. A
   * disk that hangs may recover, and is no reason to stop guests instead of migrating them.
   */
  public boolean othersTakeOver() {
    return votes
        .count(members(), others(phase -> phase == ShutdownPhase.RUNNING), witnessVotes)
        .isQuorate();
  }

  /** Whether every member is shutting down. */
  public boolean allShutDown() {
    return others(phase -> phase == ShutdownPhase.RUNNING).isEmpty();
  }

  /** Whether the nodes that stay could go on making changes if this node left now. */
  public boolean isDispensable() {
    return isQuorate(others(phase -> phase == ShutdownPhase.RUNNING), witnessVotes);
  }

  /**
   * The nodes whose guests would suffer if this node left now; empty when it may leave.
   *
   * @param waitedMs since this node has had no guests
   */
  public SortedSet<NodeName> waitsFor(long waitedMs) {
    return waitsFor(others(phase -> phase != ShutdownPhase.LEAVING), waitedMs);
  }

  /**
   * The phase of a node without guests. When two nodes want to leave and only one may, the one with
   * the greater name goes back to waiting.
   */
  public ShutdownPhase next(ShutdownPhase now, long waitedMs) {
    SortedSet<NodeName> remaining = others(phase -> phase != ShutdownPhase.LEAVING);
    if (now == ShutdownPhase.LEAVING) {
      remaining.addAll(others(phase -> phase == ShutdownPhase.LEAVING).tailSet(self));
    }
    return waitsFor(remaining, waitedMs).isEmpty() ? ShutdownPhase.LEAVING : ShutdownPhase.WAITING;
  }

  private SortedSet<NodeName> waitsFor(Set<NodeName> remaining, long waitedMs) {

    SortedSet<NodeName> needy = new TreeSet<>();
    if (!quorate && !isQuorate(members(), witnessVotes)) {
      return needy;
    }
    // The witness is not counted: when several nodes shut down, its host may be one of them.
    if (servesStorage || !isQuorate(remaining, false)) {
      needy.addAll(others(phase -> phase == ShutdownPhase.STOPPING));
    }
    // With Ceph's default size 3 and min_size 2, I/O blocks once a second node is missing.
    boolean blocksStorage = servesStorage && remaining.size() < votes.nodes().size() - 1;
    if (waitedMs < GRACE_MS && (blocksStorage || !isQuorate(remaining, witnessVotes))) {
      others(phase -> phase == ShutdownPhase.RUNNING).stream()
          .filter(node -> servesStorage || withHaGuests.contains(node))
          .forEach(needy::add);
    }
    return needy;
  }

  /**
   * Those of the nodes that replicate to this one whose final sync has not ended. It needs quorum.
   */
  public SortedSet<NodeName> stillSyncing(List<NodeName> sources) {
    SortedSet<NodeName> syncing = others(phase -> phase == ShutdownPhase.STOPPING);
    syncing.retainAll(quorate || isQuorate(members(), witnessVotes) ? sources : List.of());
    return syncing;
  }

  private boolean isQuorate(Set<NodeName> left, boolean withWitness) {
    Set<NodeName> storing = new TreeSet<>(left);
    storing.removeAll(withHungDisk);
    return votes.count(members(), storing, withWitness).isQuorate();
  }

  private Set<NodeName> members() {
    SortedSet<NodeName> members = others(phase -> true);
    members.add(self);
    return members;
  }

  private SortedSet<NodeName> others(Predicate<ShutdownPhase> wanted) {
    SortedSet<NodeName> found = new TreeSet<>();
    others.forEach((node, phase) -> {
      if (wanted.test(phase)) {
        found.add(node);
      }
    });
    return found;
  }
}
