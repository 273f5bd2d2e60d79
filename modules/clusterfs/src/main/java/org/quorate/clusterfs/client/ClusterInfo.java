package org.quorate.clusterfs.client;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.model.NodeName;

/**
 * Quorum and membership at one moment.
 *
 * @param node this node
 * @param nodeid this node's Corosync id; 0 on a standalone node
 * @param clustered false on a standalone node (no corosync.conf), which is always quorate
 * @param synced this node's tree equals the cluster's
 * @param foreign a pmxcfs of Proxmox VE is in the group
 * @param cluster the cluster's name; empty on a standalone node
 * @param configVersion config_version of corosync.conf; 0 on a standalone node
 * @param version the tree's version: it grows with every applied change
 */
public record ClusterInfo(
    NodeName node,
    int nodeid,
    boolean clustered,
    boolean quorate,
    boolean synced,
    boolean foreign,
    String cluster,
    long configVersion,
    long version,
    List<ClusterNode> nodes,
    OpenEpoch epoch) {
  public ClusterInfo {
    nodes = List.copyOf(nodes);
  }

  /** From a cluster file system without epochs. */
  public ClusterInfo(
      NodeName node,
      int nodeid,
      boolean clustered,
      boolean quorate,
      boolean synced,
      boolean foreign,
      String cluster,
      long configVersion,
      long version,
      List<ClusterNode> nodes) {
    this(
        node,
        nodeid,
        clustered,
        quorate,
        synced,
        foreign,
        cluster,
        configVersion,
        version,
        nodes,
        OpenEpoch.NONE);
  }

  /** Returns a copy without quorum. */
  public ClusterInfo withoutQuorum() {
    return new ClusterInfo(
        node, nodeid, clustered, false, synced, foreign, cluster, configVersion, version, nodes);
  }

  public Optional<ClusterNode> node(NodeName name) {
    return nodes.stream().filter(n -> n.name().equals(name)).findFirst();
  }

  /**
   * The other members of Corosync whose cluster file system does not take part: it is stopped or
   * paused, or has left because of its disk. Empty while this node is not in the status group
   * itself, since it then knows nothing about them.
   */
  public List<NodeName> unresponsive() {
    return node(node).filter(ClusterNode::online).isEmpty()
        ? List.of()
        : nodes.stream()
            .filter(one -> one.member() && (!one.online() || epoch.omits(one.nodeid())))
            .map(ClusterNode::name)
            .toList();
  }

  /** The members that can make changes, take guests and do the cluster's work. */
  public List<NodeName> working() {
    List<NodeName> unresponsive = unresponsive();
    return nodes.stream()
        .filter(ClusterNode::member)
        .map(ClusterNode::name)
        .filter(name -> !unresponsive.contains(name))
        .toList();
  }

  /** The members whose disk hangs. They work as long as the others are a majority without them. */
  public List<NodeName> withHungDisk() {
    return nodes.stream()
        .filter(one -> one.member() && epoch.hungDisks().contains(one.nodeid()))
        .map(ClusterNode::name)
        .toList();
  }

  /** The members whose votes may be relied on: a change needs their disks to be acknowledged. */
  public List<NodeName> storing() {
    List<NodeName> hung = withHungDisk();
    return working().stream().filter(name -> !hung.contains(name)).toList();
  }

  /**
   * The members that look online, but on which a guest's start would probably hang: their disk
   * hangs, or they have left the epoch.
   */
  public Set<NodeName> stalled() {
    List<NodeName> storing = storing();
    return nodes.stream()
        .filter(one -> one.member() && one.online() && !storing.contains(one.name()))
        .map(ClusterNode::name)
        .collect(Collectors.toUnmodifiableSet());
  }
}
