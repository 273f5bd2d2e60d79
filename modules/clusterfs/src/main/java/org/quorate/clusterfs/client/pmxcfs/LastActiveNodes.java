package org.quorate.clusterfs.client.pmxcfs;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.model.NodeName;

/**
 * The nodes that were last active according to the shared files, and the votes needed without a
 * quorum device.
 *
 * @param device a quorum device votes, so a subset of returning nodes may gain quorum with stale
 *     files
 * @param votes of each node
 * @param quorum the votes required
 * @param nodes the nodes that were last active together; empty = not recorded yet
 */
record LastActiveNodes(
    boolean device, Map<NodeName, Integer> votes, int quorum, Set<NodeName> nodes) {
  /** A Quorate-specific file, so that Proxmox VE's programs do not read it. */
  static final String PATH = "ha/quorate-acted.cfg";

  /** Only nodes vote. */
  static final LastActiveNodes NO_DEVICE = new LastActiveNodes(false, Map.of(), 0, Set.of());

  LastActiveNodes {
    votes = Map.copyOf(votes);
    nodes = Set.copyOf(nodes);
  }

  /**
   * Reads both files. {@code wait_for_all} does not matter: with a device's vote Corosync (3.1.9)
   * counts one of two nodes as all.
   *
   * @param text of {@link #PATH}; empty when there is none
   */
  static LastActiveNodes of(String corosyncConf, String text) {
    ConfSettings conf = ConfSettings.of(corosyncConf);
    ConfSettings quorum = conf.section("quorum");
    if (!quorum.has("device")) {
      return NO_DEVICE;
    }
    Map<NodeName, Integer> votes = new TreeMap<>();
    for (ConfSettings node : conf.section("nodelist").sections("node")) {
      node.get("name")
          .or(() -> node.get("ring0_addr"))
          .flatMap(NodeName::of)
          .ifPresent(name -> votes.put(name, node.number("quorum_votes", 1)));
    }
    int all = votes.values().stream().mapToInt(Integer::intValue).sum();
    int withDevice = all + quorum.section("device").number("votes", Math.max(0, all - 1));
    Set<NodeName> nodes =
        Stream.of(text.split("\\s+", -1))
            .flatMap(name -> NodeName.of(name).stream())
            .filter(votes::containsKey) // do not wait for nodes that were removed from the cluster
            .collect(Collectors.toSet());
    return new LastActiveNodes(true, votes, withDevice / 2 + 1, nodes);
  }

  /** The file's content when these nodes are active. */
  static String text(Collection<NodeName> acting) {
    return String.join(" ", new TreeSet<>(acting).stream().map(NodeName::value).toList()) + "\n";
  }

  /**
   * The nodes that may have continued without these nodes, whose files may therefore be stale;
   * empty if they may act.
   */
  Set<NodeName> missing(Set<NodeName> present) {
    int here = present.stream().mapToInt(node -> votes.getOrDefault(node, 0)).sum();
    if (!device || here >= quorum) {
      return Set.of();
    }
    Set<NodeName> missing = new TreeSet<>(nodes.isEmpty() ? votes.keySet() : nodes);
    missing.removeAll(present);
    return missing;
  }
}
