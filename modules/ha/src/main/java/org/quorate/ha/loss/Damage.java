package org.quorate.ha.loss;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.loss.Component.Kind;
import org.quorate.ha.loss.NodeInterfaces.Interface;
import org.quorate.model.NodeName;
import org.quorate.model.net.Cidr;

/**
 * What fails together with some components. Whatever cannot be traced to them keeps working; {@link
 * LossNotes} names it.
 */
final class Damage {
  final Infrastructure cluster;
  final List<Component> lost;

  /** The nodes that were online, by ascending node ID. */
  final List<NodeName> online;

  /** The controller IDs of the lost PDUs. */
  final Set<String> pdus = new HashSet<>();

  /** Each node's failed interfaces. */
  final Map<NodeName, Set<Interface>> interfaces = new HashMap<>();

  final Set<NodeName> unpowered = new TreeSet<>();

  /** The nodes that keep running, in the order of {@link #online}. */
  final List<NodeName> alive;

  /** Caches {@link #isUp}. */
  private final Map<String, Boolean> up = new HashMap<>();

  Damage(Infrastructure cluster, Collection<NodeName> online, List<Component> lost) {
    this.cluster = cluster;
    this.lost = List.copyOf(lost);
    this.online = cluster.nodes().stream().filter(online::contains).toList();
    for (NodeName node : cluster.nodes()) {
      cluster.outlets(node).stream()
          .filter(outlet -> isNamed(Kind.PDU, outlet.deviceName(), node))
          .forEach(outlet -> pdus.add(outlet.controllerId()));
      interfaces.put(node, cluster.interfaces(node).failingWith(one -> isNamed(one, node)));
    }
    this.online.stream().filter(this::losesPower).forEach(unpowered::add);
    this.alive =
        this.online.stream()
            .filter(node ->
                !unpowered.contains(node)
                    && lost.stream().noneMatch(one -> one.isNodes() && one.nodes().contains(node)))
            .toList();
  }

  private boolean isNamed(Kind kind, String name, NodeName node) {
    return lost.stream()
        .anyMatch(
            one -> one.kind() == kind && one.name().equals(name) && one.nodes().contains(node));
  }

  private boolean isNamed(Interface one, NodeName node) {
    return isNamed(Kind.BRIDGE, one.name(), node)
        || one.links().stream().anyMatch(link -> isNamed(Kind.LINK, "link" + link, node))
        || one.addresses().stream()
            .flatMap(own -> own.network().stream())
            .anyMatch(network -> isNamed(Kind.SUBNET, network.toString(), node));
  }

  /** The outlets of one priority are all of a node's feeds, unless a check has disproved that. */
  private boolean losesPower(NodeName node) {
    return cluster.fence().of(node).stream()
        .filter(one -> one.device().isOutlet())
        .collect(Collectors.groupingBy(one -> one.device().priority()))
        .values()
        .stream()
        .anyMatch(feeds ->
            feeds.stream().allMatch(one -> !one.isDefective() && !hasPower(one.device(), node)));
  }

  /** Whether a fence device of that node has power: a BMC loses it with its host. */
  boolean hasPower(FenceSwitch device, NodeName node) {
    return device.isOutlet()
        ? pdus.isEmpty() || !pdus.contains(device.controllerId())
        : !unpowered.contains(node);
  }

  private Set<Interface> failed(NodeName node) {
    return interfaces.getOrDefault(node, Set.of());
  }

  boolean losesLink(NodeName node, int link) {
    return isNamed(Kind.LINK, "link" + link, node)
        || failed(node).stream().anyMatch(one -> one.links().contains(link));
  }

  boolean reaches(NodeName node, String address) {
    return cluster.interfaces(node).towards(address).filter(failed(node)::contains).isEmpty()
        && isUp(address);
  }

  /** False for the address of a failed node or interface. */
  private boolean isUp(String address) {
    return up.computeIfAbsent(
        address,
        _ ->
            cluster.nodes().stream()
                .flatMap(node ->
                    alive.contains(node)
                        ? failed(node).stream()
                        : cluster.interfaces(node).interfaces().stream())
                .noneMatch(one -> one.has(address)));
  }

  /** Whether the node still answers one of those on any network. */
  boolean answers(NodeName node, Collection<NodeName> others) {
    return cluster.interfaces(node).interfaces().stream()
        .filter(one -> !one.devices().isEmpty())
        .flatMap(one -> one.addresses().stream())
        .anyMatch(address ->
            others.stream()
                .anyMatch(other ->
                    cluster.interfaces(other).interfaces().stream()
                            .anyMatch(its -> its.isIn(address))
                        && reaches(other, address.text())));
  }

  boolean losesStorage(NodeName node, String id) {
    StorageAddresses storages = cluster.storages();
    if (isNamed(Kind.STORAGE, id, node) || isNamed(Kind.STORAGE, storages.base(id), node)) {
      return true;
    }
    List<String> servers = storages.servers(id);
    long reached = servers.stream().filter(server -> reaches(node, server)).count();
    // Ceph needs a majority of its monitors, and OSDs that reach each other.
    return storages.isOwnCeph(id)
        ? (!servers.isEmpty() && 2 * reached <= servers.size()) || stopsCephReplication()
        : !servers.isEmpty() && reached == 0;
  }

  private boolean stopsCephReplication() {
    Predicate<Interface> replicates = replicatesCeph();
    return alive.stream().anyMatch(this::losesCephReplication)
        && alive.stream()
                .filter(node ->
                    !losesCephReplication(node)
                        && cluster.interfaces(node).interfaces().stream().anyMatch(replicates))
                .count()
            < 2;
  }

  boolean losesCephReplication(NodeName node) {
    return failed(node).stream().anyMatch(replicatesCeph());
  }

  private Predicate<Interface> replicatesCeph() {
    List<Cidr> networks = cluster.storages().cephClusterNetworks();
    return one -> networks.stream().anyMatch(one::isIn);
  }

  /** The storages and uplinks that each running node loses, storages first. */
  SortedMap<NodeName, List<Facility>> facilities() {
    SortedMap<NodeName, List<Facility>> all = new TreeMap<>();
    for (NodeName node : alive) {
      all.put(
          node,
          Stream.concat(
                  cluster.storages().on(node).stream()
                      .filter(id -> losesStorage(node, id))
                      .map(Facility::storage),
                  cluster.bridges(node).stream()
                      .filter(bridge ->
                          isNamed(Kind.BRIDGE, bridge, node)
                              || failed(node).stream().anyMatch(one -> one.name().equals(bridge)))
                      .map(Facility::uplink))
              .toList());
    }
    return all;
  }
}
