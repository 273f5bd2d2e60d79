package org.quorate.cluster.resync;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.model.NodeName;

/** Fetches a node's {@link MemberConfiguration} report from one of its possible addresses. */
@FunctionalInterface
public interface AddressedQuery {
  /**
   * Returns the decoded JSON of the report.
   *
   * @param host an address or a name
   * @throws IOException if the node is unreachable there or answers with an error
   */
  @Nullable Object ask(String host, NodeName node) throws IOException;

  /** All known addresses of a node, in the order in which they are tried. */
  static Set<String> hosts(ConfNode node, ClusterInfo info) {
    Set<String> hosts = new LinkedHashSet<>();
    info.node(node.name()).map(ClusterNode::ip).filter(ip -> !ip.isEmpty()).ifPresent(hosts::add);
    node.links().values().forEach(address -> hosts.add(address.value()));
    hosts.add(node.name().value());
    return hosts;
  }
}
