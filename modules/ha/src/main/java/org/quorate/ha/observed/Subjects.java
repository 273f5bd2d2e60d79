package org.quorate.ha.observed;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.loss.Infrastructure;
import org.quorate.model.NodeName;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.TextDigest;
import org.quorate.tree.Tree;

/**
 * All that a validation of the cluster has to test now.
 *
 * @param nodes all of the cluster; {@code online} are those that can be tested
 * @param guestNetworks those that guests use, with the declared ones
 * @param declared the bridges that are not meant to connect the nodes, each with its kind
 * @param storages the shared ones, with the nodes that are to have them
 */
public record Subjects(
    List<NodeName> nodes,
    List<NodeName> online,
    List<ObservedNetwork> networks,
    List<GuestNetwork> guestNetworks,
    Map<String, String> declared,
    SortedMap<String, List<NodeName>> storages,
    SortedMap<NodeName, NodeObservation> observations) {

  private static final StoredGuest.Fact<List<GuestNetwork>> NETWORKS =
      guest -> guest.config().isTemplate() ? List.of() : GuestNetwork.of(guest.config());

  /** Enough to tell two states apart. */
  private static final int FINGERPRINT_LENGTH = 8;

  public static Subjects read(HaFiles files, ClusterView view) throws IOException {
    Tree tree = files.tree();
    Infrastructure cluster = Infrastructure.read(files, view);
    ClusterInfo info = view.info();
    List<NodeName> nodes = cluster.nodes().isEmpty() ? List.of(info.node()) : cluster.nodes();
    SortedMap<NodeName, String> management = new TreeMap<>();
    info.nodes().stream()
        .filter(node -> !node.ip().isEmpty())
        .forEach(node -> management.put(node.name(), node.ip()));
    SortedMap<String, List<NodeName>> storages = new TreeMap<>();
    for (NodeName node : nodes) {
      cluster.storages().on(node).stream()
          .filter(cluster.storages()::isShared)
          .forEach(id -> storages.computeIfAbsent(id, _ -> new ArrayList<>()).add(node));
    }
    return new Subjects(
        nodes,
        nodes.stream()
            .filter(node ->
                node.equals(info.node()) || info.node(node).filter(ClusterNode::online).isPresent())
            .toList(),
        HostNetworks.of(
            cluster,
            management,
            tree.read("corosync.conf").orElse(""),
            tree.read(HaFiles.DATACENTER).orElse("")),
        tree.guests().get(NETWORKS).stream()
            .flatMap(List::stream)
            .distinct()
            .sorted(Comparator.comparing(GuestNetwork::bridge).thenComparing(GuestNetwork::vlan))
            .toList(),
        ValidationFiles.declarations(tree).read().bridges(),
        storages,
        NodeObservation.of(nodes, view::published));
  }

  /** What is to be tested between or on which nodes, each with a digest of its present state. */
  public SortedMap<Subject, SortedMap<NodeName, String>> fingerprints() {
    SortedMap<Subject, SortedMap<NodeName, String>> all = new TreeMap<>();
    for (ObservedNetwork network : networks) {
      all.put(
          network.subject(),
          each(
              network.addresses().keySet(),
              (node, seen) ->
                  network.addresses().get(node)
                      + " "
                      + seen.fingerprints().get(network.interfaces().get(node))));
    }
    for (GuestNetwork network : guestNetworks) {
      if (!declared.containsKey(network.bridge())) {
        all.put(
            network.subject(),
            each(nodes, (_, seen) -> seen.fingerprints().getOrDefault(network.bridge(), "")));
      }
    }
    storages.forEach((id, users) ->
        all.put(
            new Subject(Subject.Kind.STORAGE, id),
            each(
                users,
                (_, seen) ->
                    seen.fingerprints().getOrDefault(NodeObservation.storageKey(id), ""))));
    all.values().removeIf(users -> users.size() < 2);
    all.put(
        Subject.NODES,
        each(nodes, (_, seen) -> seen.fingerprints().getOrDefault(NodeObservation.HOST, "")));
    return all;
  }

  private SortedMap<NodeName, String> each(
      Collection<NodeName> users, BiFunction<NodeName, NodeObservation, String> state) {
    SortedMap<NodeName, String> digests = new TreeMap<>();
    for (NodeName node : users) {
      NodeObservation seen = observations.get(node);
      digests.put(
          node,
          seen == null
              ? ""
              : TextDigest.of(state.apply(node, seen)).substring(0, FINGERPRINT_LENGTH));
    }
    return digests;
  }
}
