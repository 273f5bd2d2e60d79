package org.quorate.ha.loss;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.corosync.conf.QuorumRules;
import org.quorate.model.NodeName;

/**
 * Running nodes that all reach each other on a Corosync link.
 *
 * @param contested another such group could have quorum too
 */
record Partition(Set<NodeName> nodes, QuorumRules.Count count, boolean contested) {
  /**
   * The one with quorum, or else with the most votes. A tie goes to the lowest node ID, as with a
   * QDevice's default.
   *
   * @param qdeviceVotes whether the QDevice, if any, votes before the loss
   */
  static Partition after(Damage damage, boolean qdeviceVotes) {
    List<Partition> all = new ArrayList<>();
    for (Set<NodeName> group : groups(damage)) {
      boolean votes =
          qdeviceVotes
              && damage.cluster.qdevice().stream()
                  .allMatch(host -> group.stream().allMatch(node -> damage.reaches(node, host)));
      all.add(
          new Partition(group, damage.cluster.votes().count(damage.online, group, votes), false));
    }
    all.sort(Comparator.comparingInt(one -> one.count.quorum() - one.count.votes()));
    return new Partition(
        all.getFirst().nodes, all.getFirst().count, all.size() > 1 && all.get(1).count.isQuorate());
  }

  private static Set<Set<NodeName>> groups(Damage damage) {
    Map<NodeName, List<Integer>> working = new LinkedHashMap<>();
    for (NodeName node : damage.alive) {
      List<Integer> links = damage.cluster.links(node);
      // A node list without addresses has one link, to the nodes' names.
      working.put(
          node,
          (links.isEmpty() ? Stream.of(0) : links.stream())
              .filter(link -> !damage.losesLink(node, link))
              .toList());
    }
    Set<Set<NodeName>> groups = new LinkedHashSet<>();
    working.forEach((first, its) -> {
      Map<NodeName, List<Integer>> group = new TreeMap<>(Map.of(first, its));
      working.forEach((node, links) -> {
        if (group.values().stream().noneMatch(others -> Collections.disjoint(links, others))) {
          group.put(node, links);
        }
      });
      groups.add(group.keySet());
    });
    return groups.isEmpty() ? Set.of(Set.of()) : groups;
  }
}
