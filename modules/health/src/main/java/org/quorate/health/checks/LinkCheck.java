package org.quorate.health.checks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.cluster.link.LinkAdvice;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.health.node.NodeReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * The check {@code links}: whether each Corosync link connects all members, and whether the links
 * are redundant.
 */
public record LinkCheck(ClusterFacts cluster) {
  private static final String SHARED = "links/shared:";

  /** Whether a finding of this check is about a link that is down. */
  public static boolean isOutage(Finding finding) {
    return !finding.id().startsWith(SHARED);
  }

  /** One link from one member to another. */
  public record Path(
      int link, NodeName from, NodeName to, boolean connected, Optional<Double> latencyMs) {}

  /** The paths that the members report. Those to an offline node say nothing about a link. */
  public List<Path> paths() {
    Map<Integer, NodeName> members = new HashMap<>();
    cluster.info().nodes().stream()
        .filter(ClusterNode::member)
        .forEach(node -> members.put(node.nodeid(), node.name()));
    List<Path> paths = new ArrayList<>();
    cluster
        .reported(NodeReport::links)
        .forEach((from, links) -> {
          for (NodeReport.PeerLink link : links) {
            NodeName to = members.get(link.peerId());
            // A member has a working link, so a report without one is from before it joined.
            if (to != null
                && links.stream()
                    .anyMatch(any -> any.peerId() == link.peerId() && any.connected())) {
              paths.add(new Path(link.link(), from, to, link.connected(), link.latencyMs()));
            }
          }
        });
    return paths;
  }

  public CheckOutcome run() {
    if (cluster.nodes().size() == 1) {
      return CheckOutcome.unused(Message.of("health.links.unused", "there is no other node"));
    }
    SortedMap<Integer, List<Path>> links =
        paths().stream()
            .collect(Collectors.groupingBy(Path::link, TreeMap::new, Collectors.toList()));
    List<Finding> findings = new ArrayList<>();
    links.forEach((link, paths) -> {
      List<Path> down = paths.stream().filter(path -> !path.connected()).toList();
      if (!down.isEmpty()) {
        findings.add(finding(link, down));
      }
    });
    LinkAdvice advice = new LinkAdvice(cluster.reported(NodeReport::interfaces));
    advice.sharedDevices().forEach(shared -> findings.add(finding(shared)));
    // Corosync lists no link to a peer that it cannot query.
    List<NodeName> checked = new ArrayList<>(cluster.reported(NodeReport::links).keySet());
    if (cluster.members().size() > 1) {
      checked.retainAll(links.values().stream().flatMap(List::stream).map(Path::from).toList());
    }
    Message summary =
        links.size() == 1
            ? Message.of(
                "health.links.single", "1 link connects all nodes; there is no redundant link")
            : Message.of(
                "health.links.ok", "{count} {count|link|links} connect all nodes", links.size());
    List<Message> parts = new ArrayList<>(List.of(summary));
    advice.proposals(cluster.nodes()).forEach(parts::add);
    return CheckOutcome.of(Message.joined("; ", parts), findings).without(cluster.except(checked));
  }

  private static Finding finding(LinkAdvice.SharedDevice shared) {
    return Finding.warning(
            SHARED + shared.node() + ":" + shared.device(),
            shared.title(),
            LinkAdvice.SharedDevice.REMEDY)
        .about(Finding.NODE, shared.node());
  }

  /** A cut cable shows on every node, but all broken paths end at its own. */
  private Finding finding(int link, List<Path> down) {
    SortedSet<NodeName> involved = new TreeSet<>();
    down.forEach(path -> involved.addAll(List.of(path.from(), path.to())));
    List<NodeName> common =
        involved.stream()
            .filter(node ->
                down.stream().allMatch(path -> path.from().equals(node) || path.to().equals(node)))
            .toList();

    Finding finding =
        Finding.warning(
            "links/" + link,
            common.size() == 1
                ? Message.of(
                    "finding.links.down.node",
                    "cluster link {link} is down on node {node}",
                    link,
                    common.getFirst())
                : Message.of(
                    "finding.links.down.between",
                    "cluster link {link} is down between {nodes}",
                    link,
                    Words.listed(involved)),
            Message.of(
                "remedy.links.down",
                "Check the cable, the switch and the firewall; see 'corosync-cfgtool -s'. A node that loses its last link is fenced."));
    return common.size() == 1 ? finding.about(Finding.NODE, common.getFirst()) : finding;
  }
}
