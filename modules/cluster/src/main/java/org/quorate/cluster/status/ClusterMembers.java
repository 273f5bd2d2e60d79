package org.quorate.cluster.status;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** The cluster's name and current members, as this node sees them. */
public final class ClusterMembers {
  private final ClusterView cluster;
  private final NodeName node;

  public ClusterMembers(ClusterView cluster, NodeName node) {
    this.cluster = cluster;
    this.node = node;
  }

  /** Empty on a standalone node, and while quorate-clusterfs restarts: logins must work then. */
  public Optional<String> clusterName() {
    try {
      return Optional.of(cluster.info().cluster()).filter(name -> !name.isEmpty());
    } catch (Refused unavailable) {
      return Optional.empty();
    }
  }

  /** The working members, including this node; empty without quorum. */
  public Set<NodeName> quorate() {
    try {
      ClusterInfo info = cluster.info();
      return info.quorate() ? Set.copyOf(info.working()) : Set.of();
    } catch (Refused unavailable) {
      return Set.of();
    }
  }

  /** Whether this node runs the jobs that only one node of a quorate cluster should run. */
  public boolean isFirst() {
    return quorate().stream()
        .min(Comparator.comparing(NodeName::value))
        .filter(node::equals)
        .isPresent();
  }

  /** The other members, with or without quorum. */
  public List<NodeName> others() {
    ClusterInfo info = cluster.info();
    return info.nodes().stream()
        .filter(other -> other.member() && !other.name().equals(info.node()))
        .map(ClusterNode::name)
        .toList();
  }
}
