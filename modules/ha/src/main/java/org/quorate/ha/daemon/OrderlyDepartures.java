package org.quorate.ha.daemon;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.model.NodeName;

/**
 * Finds the nodes that left the membership while a link still reached them, as in a restart of
 * Corosync. Their links go down within a second, so each is queried in the first fencer round that
 * misses it: on a busy host, a later query would mistake the restart for a power failure.
 */
final class OrderlyDepartures {
  private final IntFunction<LinkReachability> links;

  /** The missing nodes whose links were queried; an entry is removed when the node rejoins. */
  private final Set<NodeName> queried = new HashSet<>();

  /** Those of them that a link reached. */
  private final Set<NodeName> reached = new HashSet<>();

  /**
   * @param links whether a link to the node with that id is up
   */
  OrderlyDepartures(IntFunction<LinkReachability> links) {
    this.links = links;
  }

  /** The missing nodes that a link reached when they left. */
  Set<NodeName> among(List<ClusterNode> nodes) {
    for (ClusterNode node : nodes) {
      if (node.member()) {
        queried.remove(node.name());
        reached.remove(node.name());
      } else if (queried.add(node.name()) && links.apply(node.nodeid()) == LinkReachability.SOME) {
        reached.add(node.name());
      }
    }
    return Set.copyOf(reached);
  }
}
