package org.quorate.ha.observed;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.ha.loss.Infrastructure;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.ha.loss.StorageAddresses;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.net.Cidr;

/** Finds the networks between the nodes, from the configuration and their published interfaces. */
final class HostNetworks {
  private final Infrastructure cluster;

  /** The uses of each set of addresses. */
  private final Map<SortedMap<NodeName, String>, List<String>> found = new LinkedHashMap<>();

  private HostNetworks(Infrastructure cluster) {
    this.cluster = cluster;
  }

  /**
   * @param management the addresses at which the nodes reach each other's API
   */
  static List<ObservedNetwork> of(
      Infrastructure cluster,
      SortedMap<NodeName, String> management,
      String corosync,
      String datacenter) {
    HostNetworks networks = new HostNetworks(cluster);
    networks.addLinks(corosync);
    networks.add(management, "management");
    for (String option : List.of("migration", "replication")) {
      Matcher network =
          Pattern.compile("(?m)^" + option + ":.*\\bnetwork=([0-9a-fA-F.:]+/[0-9]+)")
              .matcher(datacenter);
      try {
        if (network.find()) {
          networks.add(networks.within(List.of(Cidr.parse(network.group(1)))), option);
        }
      } catch (InvalidInput reportedElsewhere) {
        // No migration uses it.
      }
    }
    networks.add(networks.within(cluster.storages().cephPublicNetworks()), "ceph-public");
    networks.add(networks.within(cluster.storages().cephClusterNetworks()), "ceph-cluster");
    networks.addSubnets();
    return networks.all();
  }

  private void addLinks(String corosync) {
    SortedMap<Integer, SortedMap<NodeName, String>> links = new TreeMap<>();
    try {
      for (ConfNode node :
          corosync.isBlank() ? List.<ConfNode>of() : CorosyncConf.parse(corosync).nodes()) {
        node.links()
            .forEach((link, address) ->
                links
                    .computeIfAbsent(link, _ -> new TreeMap<>())
                    .put(node.name(), address.value()));
      }
    } catch (InvalidInput notInEffect) {
      return; // the links' subnets are still tested
    }
    links.forEach((link, addresses) -> add(addresses, "corosync-link" + link));
  }

  /**
   * Each subnet in which several nodes have addresses of their own, with the storages behind it.
   */
  private void addSubnets() {
    Set<Cidr> subnets = new LinkedHashSet<>();
    for (NodeName node : cluster.nodes()) {
      interfaces(node)
          .filter(one -> !one.devices().isEmpty())
          .flatMap(one -> one.addresses().stream())
          .filter(address -> !InetAddress.ofLiteral(address.text()).isLinkLocalAddress())
          .forEach(address -> address.network().ifPresent(subnets::add));
    }
    for (Cidr subnet : subnets) {
      SortedMap<NodeName, String> addresses =
          found.keySet().stream()
              .filter(known -> known.values().stream().allMatch(subnet::isInSameNetwork))
              .findFirst()
              .orElseGet(() -> within(List.of(subnet)));
      add(addresses, "");
      storagesBehind(addresses).forEach(id -> add(addresses, "storage-" + id));
    }
  }

  private List<String> storagesBehind(SortedMap<NodeName, String> addresses) {
    if (addresses.isEmpty() || !cluster.interfaces().containsKey(addresses.firstKey())) {
      return List.of();
    }
    NodeName node = addresses.firstKey();
    NodeInterfaces own = Objects.requireNonNull(cluster.interfaces().get(node));
    StorageAddresses storages = cluster.storages();
    String device = interfaceOf(node, addresses.getOrDefault(node, ""));
    return storages.on(node).stream()
        .filter(id ->
            storages.servers(id).stream()
                .flatMap(server -> own.towards(server).stream())
                .anyMatch(one -> one.name().equals(device)))
        .toList();
  }

  private Stream<NodeInterfaces.Interface> interfaces(NodeName node) {
    return Optional.ofNullable(cluster.interfaces().get(node)).stream()
        .flatMap(all -> all.interfaces().stream());
  }

  private SortedMap<NodeName, String> within(List<Cidr> networks) {
    SortedMap<NodeName, String> addresses = new TreeMap<>();
    for (NodeName node : cluster.nodes()) {
      interfaces(node)
          .flatMap(one -> one.addresses().stream())
          .map(Cidr::text)
          .filter(
              address -> networks.stream().anyMatch(network -> network.isInSameNetwork(address)))
          .findFirst()
          .ifPresent(address -> addresses.put(node, address));
    }
    return addresses;
  }

  /** A network that is local to each host, such as that of its BMC, repeats one address. */
  private void add(SortedMap<NodeName, String> addresses, String use) {
    if (addresses.size() > 1 && Set.copyOf(addresses.values()).size() == addresses.size()) {
      List<String> uses = found.computeIfAbsent(addresses, _ -> new ArrayList<>());
      if (!use.isEmpty() && !uses.contains(use)) {
        uses.add(use);
      }
    }
  }

  private String interfaceOf(NodeName node, String address) {
    return interfaces(node)
        .filter(one -> one.has(address))
        .map(NodeInterfaces.Interface::name)
        .findFirst()
        .orElse("");
  }

  /** Of an IPv4 and an IPv6 subnet on the same interfaces, the first stands for both. */
  private List<ObservedNetwork> all() {
    Map<String, ObservedNetwork> byName = new LinkedHashMap<>();
    found.forEach((addresses, uses) -> {
      SortedMap<NodeName, String> interfaces = new TreeMap<>();
      addresses.forEach((node, address) -> interfaces.put(node, interfaceOf(node, address)));
      ObservedNetwork network = new ObservedNetwork(List.copyOf(uses), addresses, interfaces);
      byName.putIfAbsent(network.name(), network);
    });
    return List.copyOf(byName.values());
  }
}
