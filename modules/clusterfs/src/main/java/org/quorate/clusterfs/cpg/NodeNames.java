package org.quorate.clusterfs.cpg;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.clusterfs.Identity;
import org.quorate.corosync.cmap.CmapNode;
import org.quorate.corosync.conf.ListedName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves names for nodes that have none in Corosync's list: this host's own name, and the
 * resolver's (/etc/hosts) names for the other nodes' addresses.
 */
final class NodeNames {
  private static final Logger LOG = LoggerFactory.getLogger(NodeNames.class);

  private final Identity self;
  private final Map<String, String> resolved = new ConcurrentHashMap<>();

  NodeNames(Identity self) {
    this.self = self;
  }

  String of(CmapNode node) {
    if (node.nodeId() == self.nodeid()) {
      return self.node().value();
    }
    return node.named()
        ? ListedName.of(node.name()).value()
        : resolved.computeIfAbsent(node.name(), address -> resolve(node, address));
  }

  private static String resolve(CmapNode node, String address) {
    String name = ListedName.of(hostName(address)).value();
    LOG.warn(
        "node {} ({}) has no name in corosync.conf, assuming {}: add 'name: HOSTNAME' to its entry",
        Integer.toUnsignedString(node.nodeId()),
        address,
        name);
    return name;
  }

  /** Returns the address itself if it does not resolve to a name. */
  private static String hostName(String address) {
    try {
      return InetAddress.getByName(address).getHostName();
    } catch (UnknownHostException unknown) {
      return address;
    }
  }
}
