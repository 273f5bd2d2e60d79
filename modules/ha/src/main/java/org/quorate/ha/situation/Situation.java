package org.quorate.ha.situation;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.corosync.conf.QuorumRules;
import org.quorate.ha.NodePresence;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.Values;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * A point-in-time view of a cluster, read from its files.
 *
 * @param members all nodes of the cluster
 * @param quorum the rules that determine quorum when nodes are lost
 * @param lrms of the nodes whose status is readable
 * @param services under HA management
 * @param guests all, under HA management or not, in ascending order
 * @param storages by name
 * @param order the effective start order rules
 * @param probes the effective guest probes
 * @param maxWorkers the maximum number of concurrent jobs per node
 */
public record Situation(
    SortedMap<NodeName, Member> members,
    QuorumRules quorum,
    ManagerStatus status,
    Map<NodeName, LrmStatus> lrms,
    Map<ServiceId, ServiceConfig> services,
    PlacementReading placement,
    Map<ServiceId, Guest> guests,
    Map<String, Storage> storages,
    List<OrderRule> order,
    Map<ServiceId, HealthCheck> probes,
    int maxWorkers) {

  /**
   * A node.
   *
   * @param votes its quorum votes
   * @param fenceable it can be powered off, which proves it off within seconds
   * @param memoryBytes its total memory; null = unknown
   * @param fenceDelayMs from its loss until it is powered off, with the wait for a QDevice's vote
   * @param fenceWarnings problems with its fence devices
   */
  public record Member(
      int votes,
      NodePresence presence,
      boolean fenceable,
      @Nullable Long memoryBytes,
      long fenceDelayMs,
      List<Message> fenceWarnings) {
    public Member {
      fenceWarnings = List.copyOf(fenceWarnings);
    }

    /** A node without a fence delay. */
    public Member(int votes, boolean online, boolean fenceable, @Nullable Long memoryBytes) {
      this(votes, NodePresence.of(online), fenceable, memoryBytes, 0, List.of());
    }

    public boolean online() {
      return presence == NodePresence.ONLINE;
    }
  }

  /**
   * A guest.
   *
   * @param home the node that holds its configuration
   * @param name its configured name; empty = none
   * @param size its maximum demand
   * @param template it is a template and never runs
   * @param disks its disks and their storages
   * @param devices passed-through host devices: {@code hostpci0}
   */
  public record Guest(
      NodeName home,
      String name,
      Demand size,
      boolean running,
      boolean template,
      List<Disk> disks,
      List<String> devices) {
    public Guest {
      disks = List.copyOf(disks);
      devices = List.copyOf(devices);
    }

    /** A template never runs. */
    public Guest withRunning(boolean runs) {
      return new Guest(home, name, size, runs && !template, template, disks, devices);
    }
  }

  /**
   * A disk of a guest.
   *
   * @param key in its configuration: {@code scsi0}
   * @param storage its name; a host path counts as a local storage of that node
   * @param everywhere it is declared available on all nodes, regardless of the storage: option
   *     {@code shared} of qm.conf(5) and pct.conf(5)
   */
  public record Disk(String key, String storage, boolean everywhere) {}

  /**
   * A storage.
   *
   * @param shared all nodes see the same volumes
   * @param nodes the nodes that have it; empty = all
   */
  public record Storage(boolean shared, boolean disabled, Set<NodeName> nodes) {
    public Storage {
      nodes = Set.copyOf(nodes);
    }

    /** Whether it is on that node. */
    public boolean isOn(NodeName node) {
      return nodes.isEmpty() || nodes.contains(node);
    }
  }

  public Situation {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    lrms = Map.copyOf(lrms);
    services = Values.sorted(services);
    guests = Values.sorted(guests);
    storages = Map.copyOf(storages);
    order = List.copyOf(order);
    probes = Map.copyOf(probes);
  }

  /** The same nodes and guests, with other decisions of the HA manager. */
  public Situation with(
      ManagerStatus next, Map<ServiceId, ServiceConfig> configs, PlacementReading places) {
    return new Situation(
        members, quorum, next, lrms, configs, places, guests, storages, order, probes, maxWorkers);
  }

  public Situation withMembers(SortedMap<NodeName, Member> others) {
    return new Situation(
        others,
        quorum,
        status,
        lrms,
        services,
        placement,
        guests,
        storages,
        order,
        probes,
        maxWorkers);
  }

  /** Returns a copy in which this service is requested to run. */
  public Situation starting(ServiceId sid, Importance importance) {
    Guest guest = guests.get(sid);
    if (guest == null) {
      return this;
    }
    Map<ServiceId, ServiceConfig> more = new TreeMap<>(services);
    ServiceConfig config =
        more.getOrDefault(sid, ServiceConfig.of(RequestedState.STARTED, guest.home()));
    more.put(sid, config.withRequested(RequestedState.STARTED).with(importance));
    return with(status, more, placement);
  }

  /** The same cluster with only these guests and services, and that placement. */
  public Situation only(List<ServiceId> kept, PlacementReading places) {
    return new Situation(
        members,
        quorum,
        status.withServices(subset(status.services(), kept)),
        lrms,
        subset(services, kept),
        places,
        subset(guests, kept),
        storages,
        order,
        probes,
        maxWorkers);
  }

  private static <V> Map<ServiceId, V> subset(Map<ServiceId, V> all, List<ServiceId> kept) {
    Map<ServiceId, V> subset = LinkedHashMap.newLinkedHashMap(kept.size());
    kept.forEach(sid -> subset.computeIfAbsent(sid, all::get));
    return subset;
  }

  /** The nodes that are currently online. */
  public SortedSet<NodeName> online() {
    return members.entrySet().stream()
        .filter(member -> member.getValue().online())
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public NodePresence presence(NodeName node) {
    Member member = members.get(node);
    return member == null ? NodePresence.OFFLINE : member.presence();
  }

  /** Whether these nodes, of those currently online, keep quorum when the others are lost. */
  public QuorumRules.Count count(Set<NodeName> left) {
    Map<NodeName, Integer> votes = new TreeMap<>();
    members.forEach((node, member) -> votes.put(node, member.votes()));
    return quorum.count(votes, online(), left);
  }

  /** The master's effective rules, including groups. */
  public Compilation rules() {
    Set<NodeName> known = status.nodes().isEmpty() ? members.keySet() : status.nodes().keySet();
    return placement.compiled(services, known);
  }
}
