package org.quorate.simulator.ha.world;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.model.NodeName;

/**
 * The witness: decides which partition corosync-qnetd votes for, with the algorithm that 'pvecm
 * qdevice setup' chooses (corosync-qdevice(8)). With an even number of nodes (ffsplit) it decides
 * between halves; with an odd number (lms) its votes keep a single node quorate.
 */
final class QuorumDevice {
  /** It drops a node one and a half heartbeats of 8 s after the node's last heartbeat. */
  static final int SILENCE_MAX_MS = 12_000;

  private static final int SILENCE_MIN_MS = 4_000;

  private final World world;

  /** When it drops the clients that have fallen silent. */
  private final Map<NodeName, Long> dropAtMs = new TreeMap<>();

  /** Nodes that are disconnected from the witness. */
  private final Set<NodeName> unreached = new HashSet<>();

  /** Nodes that it has answered since they connected; each is removed when it disconnects. */
  private final Set<NodeName> answered = new HashSet<>();

  /** The partition that has its votes. */
  private Set<NodeName> favoured = Set.of();

  /**
   * Whether it stays with the partition that has its votes; chosen randomly once per run. It does
   * not after a restart, or when configured not to (keep_active_partition_tie_breaker).
   */
  private boolean loyal;

  /** Whether {@link #loyal} has been chosen. */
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

  /**
   * Its votes: one with an even number of nodes, otherwise enough to keep a single node quorate.
   */
  int votes() {
    int nodes = world.nodes().size();
    return !world.around.witness() ? 0 : nodes % 2 == 0 ? 1 : nodes - 1;
  }

  /** Notes which clients have fallen silent; call whenever power or links change. */
  void listen() {
    for (SimNode node : world.nodes()) {
      if (!answered.contains(node.name) || (node.on() && !unreached.contains(node.name))) {
        dropAtMs.remove(node.name);
      } else if (!dropAtMs.containsKey(node.name)) {
        dropAtMs.put(
            node.name, world.schedule.nowMs() + world.between(SILENCE_MIN_MS, SILENCE_MAX_MS));
      }
    }
  }

  /**
   * The time until it decides again, because it waits for silent clients. A partition that has its
   * votes keeps them meanwhile.
   */
  long waitMs() {
    long nowMs = world.schedule.nowMs();
    return dropAtMs.values().stream().mapToLong(atMs -> atMs - nowMs).reduce(0, Math::max);
  }

  /**
   * Decides again.
   *
   * @param groups the partitions, by their lowest node
   * @return the nodes that have its votes from now on; may be empty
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

  /** With lms, a returning node does not take the votes from an active partition. */
  private boolean isNew(Set<SimNode> group) {
    return world.nodes().size() % 2 != 0 && clients(group).stream().noneMatch(answered::contains);
  }

  /**
   * Prefers the larger partition, then the one with more nodes that reach the witness, then the
   * active one.
   */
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
