package org.quorate.firewall.overview;

import java.io.IOException;
import java.util.List;
import org.quorate.firewall.lockout.HostAddress;
import org.quorate.model.NodeName;

/** The nodes of the cluster. */
public interface FirewallNodes {
  /** Also those that are offline. */
  List<NodeName> all();

  /** Asks another node, within a time limit. */
  NodeFirewallStatus status(NodeName node) throws IOException;

  /** As far as they are known, with the node's main address first. */
  List<HostAddress> addresses(NodeName node) throws IOException;
}
