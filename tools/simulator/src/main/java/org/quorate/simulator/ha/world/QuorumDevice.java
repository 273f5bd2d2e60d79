package org.quorate.simulator.ha.world;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.model.NodeName;

/**
 * The witness: which part of the cluster corosync-qnetd sides with, by the algorithm that 'pvecm
 * qdevice setup' chooses (corosync-qdevice(8)). Beside an even number of nodes (ffsplit) it decides
 * between halves; beside an odd one (lms) a single node may go on with its votes.
 */
final class QuorumDevice {
  private final World world;

  /** Nodes whose way to the witness is cut. */
  private final Set<NodeName> unreached = new HashSet<>();

  /** Nodes that it has answered since they connected; emptied as they go. */
  private final Set<NodeName> answered = new HashSet<>();

  /** The part that has its votes. */
  private Set<NodeName> favoured = Set.of();

  /**
   * Whether it keeps to the part that has its votes; drawn once a run. It does not when it was
   * restarted meanwhile, or is told not to (keep_active_partition_tie_breaker).
   */
  private boolean loyal;

  /** Whether {@link #loyal} was drawn. */
  private boolean drawn;

  QuorumDevice(World world) {
    this.world = world;
  }

  void cut(NodeName node) {
    unreached.add(node);
  }

  void join(NodeName node) {
    unreached.remove(node);
  }

  void joinAll() {
    unreached.clear();
  }

  /** Its votes: one beside an even number of nodes, else as many as let a single node go on. */
  int votes() {
    int nodes = world.nodes().size();
    return !world.around.witness() ? 0 : nodes % 2 == 0 ? 1 : nodes - 1;
  }

  /**
   * Decides anew.
   *
   * @param groups the parts of the cluster, by their lowest node
   * @return who has its votes from now on; empty = nobody
   */
  Set<SimNode> sideWith(List<Set<SimNode>> groups) {
    if (!world.around.witness()) {
      return Set.of();
    }
    if (!drawn) {
      loyal = world.between(0, 1) == 1;
      drawn = true;
    }
    Set<NodeName> clients =
        groups.stream().flatMap(group -> clients(group).stream()).collect(Collectors.toSet());
    answered.retainAll(clients);
    boolean isActive = loyal && favoured.stream().anyMatch(answered::contains);
    Set<SimNode> best = Set.of();
    for (Set<SimNode> group : groups) {
      boolean eligible = !clients(group).isEmpty() && !(isActive && isNew(group));
      if (eligible && compare(group, best) > 0) {
        best = group;
      }
    }
    for (Set<SimNode> group : groups) {
      if (!(isActive && isNew(group))) {
        answered.addAll(clients(group));
      }
    }
    favoured = names(best);
    return best;
  }

  /** With lms, who comes back does not take its votes from a part that goes on. */
  private boolean isNew(Set<SimNode> group) {
    return world.nodes().size() % 2 != 0 && clients(group).stream().noneMatch(answered::contains);
  }

  /** The larger part; of equals the one that reaches it with more nodes, then the active one. */
  private int compare(Set<SimNode> one, Set<SimNode> other) {
    int order = Integer.compare(one.size(), other.size());
    if (order == 0) {
      order = Integer.compare(clients(one).size(), clients(other).size());
    }
    return order == 0 && loyal ? Boolean.compare(isFavoured(one), isFavoured(other)) : order;
  }

  private boolean isFavoured(Set<SimNode> group) {
    return names(group).stream().anyMatch(favoured::contains);
  }

  private Set<NodeName> clients(Set<SimNode> group) {
    return group.stream()
        .map(node -> node.name)
        .filter(name -> !unreached.contains(name))
        .collect(Collectors.toSet());
  }

  private static Set<NodeName> names(Set<SimNode> group) {
    return group.stream().map(node -> node.name).collect(Collectors.toSet());
  }
}
