package org.quorate.cluster.link;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.net.Cidr;

/**
 * Finds Corosync links that would fail together, and networks for further links.
 *
 * @param nodes the nodes whose interfaces are known
 */
public record LinkAdvice(SortedMap<NodeName, List<LinkInterface>> nodes) {
  /** Corosync numbers its links from 0 to 7. */
  private static final int LINKS_MAX = 8;

  /** An interface or bond that carries several links. */
  public record SharedDevice(NodeName node, String device, SortedSet<Integer> links) {
    public static final Message REMEDY =
        Message.of(
            "remedy.links.shared",
            "Move one of them to a network on another interface with 'pvecm link change'.");

    public Message title() {
      return Message.of(
          "finding.links.shared",
          "cluster links {links} use the same interface '{device}' on node {node} and would fail together",
          links,
          device,
          node);
    }
  }

  public List<SharedDevice> sharedDevices() {
    List<SharedDevice> found = new ArrayList<>();
    nodes.forEach((node, interfaces) -> {
      SortedMap<String, SortedSet<Integer>> carried = new TreeMap<>();
      for (LinkInterface one : interfaces) {
        for (String device : one.devices()) {
          carried.computeIfAbsent(device, _ -> new TreeSet<>()).addAll(one.links());
        }
      }
      carried.values().removeIf(links -> links.size() < 2);
      carried.forEach((device, links) -> found.add(new SharedDevice(node, device, links)));
    });
    return found;
  }

  /**
   * A sentence with the command for each network that all nodes share, unless a link there would
   * share a device with another.
   *
   * @param all the cluster's nodes; nothing is proposed while one's interfaces are unknown
   */
  public List<Message> proposals(Set<NodeName> all) {
    if (!nodes.keySet().equals(all)) {
      return List.of();
    }
    Map<NodeName, List<LinkInterface>> used = new HashMap<>();
    List<Integer> free = new ArrayList<>(IntStream.range(0, LINKS_MAX).boxed().toList());
    nodes.forEach((node, interfaces) -> {
      used.put(
          node,
          new ArrayList<>(interfaces.stream().filter(one -> !one.links().isEmpty()).toList()));
      interfaces.forEach(one -> free.removeAll(one.links()));
    });
    List<Message> proposals = new ArrayList<>();
    for (Cidr network : networks()) {
      Map<NodeName, LinkInterface> link = new HashMap<>();
      used.forEach(
          (node, taken) -> candidate(node, network, taken).ifPresent(one -> link.put(node, one)));
      // A network that is local to each host, such as that of its BMC, repeats one address.
      long addresses = link.values().stream().map(one -> one.address().text()).distinct().count();
      if (addresses == nodes.size() && !free.isEmpty()) {
        link.forEach((node, one) -> used.computeIfAbsent(node, _ -> new ArrayList<>()).add(one));
        proposals.add(
            Message.of(
                "link.proposal",
                "to add a redundant link, run 'pvecm link add {link} --network {network}'",
                free.removeFirst(),
                network));
      }
    }
    return proposals;
  }

  private List<Cidr> networks() {
    return nodes.values().stream()
        .flatMap(List::stream)
        .flatMap(one -> one.address().network().stream())
        .distinct()
        .sorted(Comparator.comparing(Cidr::toString))
        .toList();
  }

  /** The node's address in the network, if it is the only one, as {@link LinkChange} requires. */
  private Optional<LinkInterface> candidate(
      NodeName node, Cidr network, List<LinkInterface> taken) {
    List<LinkInterface> within =
        nodes.getOrDefault(node, List.of()).stream()
            .filter(one -> network.isInSameNetwork(one.address().text()))
            .toList();
    return within.stream()
        .filter(one -> within.size() == 1 && !taken.contains(one))
        .filter(one ->
            taken.stream().allMatch(other -> Collections.disjoint(one.devices(), other.devices())))
        .findFirst();
  }
}
