package org.quorate.health.node;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.model.NodeName;

/**
 * The nodes that this one has seen leave and rejoin. Corosync starts first, so a booting node is a
 * member before its daemons respond. Another node whose absence was not seen never counts as
 * starting.
 */
final class NodeStarts {
  private static final Duration AFTER_JOINING = Duration.ofMinutes(2);

  /** The daemons start together, so the others follow soon once quorate-api reports. */
  private static final Duration AFTER_REPORTING = Duration.ofSeconds(30);

  /** When each node was last seen as a member; moved to {@link #left} when it is absent. */
  private final Map<NodeName, Instant> present = new HashMap<>();

  /** The nodes that are absent or starting; removed when the start ends or quorum is lost. */
  private final Map<NodeName, Optional<Instant>> left = new HashMap<>();

  /** When the start of each rejoined node ends; removed then, or when it leaves again. */
  private final Map<NodeName, Long> deadlinesNs = new HashMap<>();

  /**
   * When this node's own boot stops explaining anything; emptied once it has joined and reports.
   */
  private volatile OptionalLong bootDeadlineNs = OptionalLong.empty();

  void bootedAt(long bootNs) {
    bootDeadlineNs = OptionalLong.of(bootNs + AFTER_JOINING.toNanos());
  }

  boolean isBooting(long nowNs) {
    return bootDeadlineNs.orElse(nowNs) - nowNs > 0;
  }

  void observe(ClusterInfo info, Set<NodeName> reporting, Instant now, long nowNs) {
    if (!info.quorate()) { // this node may be the absent one
      present.clear();
      left.clear();
      deadlinesNs.clear();
      return;
    }
    if (isBooting(nowNs) && info.synced() && reporting.contains(info.node())) {
      bootDeadlineNs = OptionalLong.empty();
      left.put(info.node(), Optional.empty());
    }
    for (ClusterNode node : info.nodes()) {
      NodeName name = node.name();
      if (ClusterResources.isOnline(info, node)) {
        present.put(name, now);
        if (left.containsKey(name)) {
          limitStart(name, reporting.contains(name) ? AFTER_REPORTING : AFTER_JOINING, nowNs);
        }
      } else if (present.containsKey(name) || !left.containsKey(name)) {
        left.put(name, Optional.ofNullable(present.remove(name)));
        deadlinesNs.remove(name);
      }
    }
  }

  private void limitStart(NodeName node, Duration limit, long nowNs) {
    if (deadlinesNs.merge(node, nowNs + limit.toNanos(), Math::min) <= nowNs) {
      deadlinesNs.remove(node);
      left.remove(node);
    }
  }

  boolean isStarting(NodeName node) {
    return deadlinesNs.containsKey(node);
  }

  Optional<Instant> leftAt(NodeName node) {
    return left.getOrDefault(node, Optional.empty());
  }
}
