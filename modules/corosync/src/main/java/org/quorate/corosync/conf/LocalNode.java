package org.quorate.corosync.conf;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.model.NodeName;

/**
 * This host in the node list.
 *
 * @param nodeId empty where the file leaves it to Corosync
 * @param named whether the file gives it a name; without one the other nodes know it by its address
 */
public record LocalNode(Optional<Integer> nodeId, boolean named) {
  /**
   * By its name, with or without domain, or where a node has none by its address.
   *
   * @param ownAddress whether an address, or a name for one, is this host's
   */
  static Optional<LocalNode> find(
      List<ListedNode> nodes, NodeName host, Predicate<String> ownAddress) {
    return nodes.stream()
        .filter(node -> node.name().equals(host))
        .findFirst()
        .or(() ->
            nodes.stream()
                .filter(node -> !node.isNamed() && ownAddress.test(node.called()))
                .findFirst())
        .map(node -> new LocalNode(node.nodeId(), node.isNamed()));
  }
}
