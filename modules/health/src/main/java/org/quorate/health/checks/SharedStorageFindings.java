package org.quorate.health.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.observed.NodeObservation;
import org.quorate.ha.observed.StorageComparison;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** Shared storages that differ between nodes, and HA guests' volumes that a node does not have. */
final class SharedStorageFindings {
  private SharedStorageFindings() {}

  static List<Finding> of(ClusterFacts cluster) {
    SortedMap<NodeName, NodeObservation> nodes =
        NodeObservation.of(cluster.nodes(), cluster.view()::published);
    List<Finding> findings = new ArrayList<>();
    for (String id :
        new TreeSet<>(
            nodes.values().stream()
                .flatMap(seen -> seen.identities().keySet().stream())
                .toList())) {
      SortedSet<NodeName> deviants = StorageComparison.of(id, nodes).deviants();
      if (!deviants.isEmpty()) {
        findings.add(differs(id, deviants));
      }
    }
    SortedMap<String, SortedSet<NodeName>> missing = new TreeMap<>();
    Map<String, NodeObservation.Lack> lacks = new HashMap<>();
    nodes.keySet().retainAll(cluster.members());
    nodes.forEach((node, seen) ->
        seen.lacks().stream()
            .filter(lack -> lack.differsFrom().isEmpty())
            .forEach(lack -> {
              missing.computeIfAbsent(lack.volume(), _ -> new TreeSet<>()).add(node);
              lacks.put(lack.volume(), lack);
            }));
    missing.forEach(
        (volume, where) -> findings.add(missing(Objects.requireNonNull(lacks.get(volume)), where)));
    return findings;
  }

  private static Finding differs(String id, SortedSet<NodeName> nodes) {
    return Finding.critical(
            "storages/differs:" + id,
            Message.of(
                "finding.storages.differs",
                "storage '{storage}' is configured as shared, but what {nodes} {count|has|have} under that name is not what the other nodes have",
                id,
                Words.listed(nodes),
                nodes.size()),
            Message.of(
                "remedy.storages.differs",
                "Mount or connect the same file system, volume group, LUN or pool on all nodes, after moving away the disks that were created in its place. If it is local, remove 'shared' from its definition. HA recovers no guest on a node with another storage."))
        .about(Finding.STORAGE, id.split(":", 2)[0])
        .notifiedAfter(Duration.ofMinutes(1)); // mounts take a while after a boot
  }

  private static Finding missing(NodeObservation.Lack lack, SortedSet<NodeName> nodes) {
    return Finding.critical(
            "storages/volume:" + lack.volume(),
            Message.of(
                "finding.storages.volume-missing",
                "{guest} cannot fail over to {nodes}: its volume '{volume}' does not exist there",
                lack.guest(),
                Words.listed(nodes),
                lack.volume()),
            Message.of(
                "remedy.storages.volume-missing",
                "Compare 'pvesm list {storage}' on the nodes, and check that they mount or connect the same storage.",
                lack.storage()))
        .about(Finding.STORAGE, lack.storage())
        .about(Finding.VMID, lack.guest().name())
        .causedBy("storages/differs:" + lack.storage(), "storages/" + lack.storage())
        .notifiedAfter(Duration.ofMinutes(1));
  }
}
