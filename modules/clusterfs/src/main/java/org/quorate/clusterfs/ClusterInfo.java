package org.quorate.clusterfs;

import java.util.List;
import java.util.Optional;

/**
 * The state of the cluster as this node sees it.
 *
 * @param clustered false on a node without corosync.conf, which is always quorate
 * @param synced both groups are joined and their data is in sync with the cluster
 * @param foreign a node is online whose cluster file system is not Quorate's
 * @param clusterName empty if not clustered
 * @param version a change counter, local to this process
 */
public record ClusterInfo(
    String node,
    int nodeid,
    boolean clustered,
    boolean quorate,
    boolean synced,
    boolean foreign,
    String clusterName,
    long configVersion,
    long version,
    Durability durability,
    Continuity continuity,
    List<Node> nodes) {

  /**
   * A configured node.
   *
   * @param member in corosync's quorum membership: the host is reachable
   * @param online its cluster file system runs
   * @param ip the address it announced
   */
  public record Node(
      String name, int nodeid, boolean member, boolean online, Optional<String> ip) {}
}
