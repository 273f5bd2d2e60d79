package org.quorate.ha.crm;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.placement.Eligibility;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.placement.NodeSelection;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.LegacyGroups;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.NodeLoad;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * The inputs of service placement for one round.
 *
 * @param digest changes whenever the rules, groups or resources file changes
 * @param settings the line {@code crs} of {@code datacenter.cfg}
 * @param versions the software versions that the nodes report
 * @param replicas the replicas of local disks
 * @param sites the site of each node
 * @param impairments what nodes that are up fail to provide
 * @param starts where guests cannot start
 */
public record PlacementReading(
    RulesFile rules,
    GroupsFile groups,
    String digest,
    SchedulerSettings settings,
    Loads loads,
    Map<NodeName, String> versions,
    ReplicaPlacement replicas,
    Sites sites,
    Impairments impairments,
    StartConstraints starts) {

  private static final Function<Map<ServiceId, ServiceConfig>, Map<ServiceId, String>> GROUP_OF =
      PlacementReading::groupOf;

  public PlacementReading {
    versions = Map.copyOf(versions);
  }

  /** For a single-site cluster in which every node can access all disks. */
  public PlacementReading(
      RulesFile rules,
      GroupsFile groups,
      String digest,
      SchedulerSettings settings,
      Loads loads,
      Map<NodeName, String> versions) {
    this(
        rules,
        groups,
        digest,
        settings,
        loads,
        versions,
        ReplicaPlacement.NONE,
        Sites.NONE,
        Impairments.NONE,
        StartConstraints.NONE);
  }

  /** Compiles the rules, including those derived from the groups of these services. */
  public Compilation compiled(Map<ServiceId, ServiceConfig> services, Set<NodeName> nodes) {
    return rules.compiled(legacy(groups, services), nodes);
  }

  /** The groups with their members among these services. */
  public static LegacyGroups legacy(GroupsFile groups, Map<ServiceId, ServiceConfig> services) {
    return new LegacyGroups(groups.groups(), Values.derived(services, GROUP_OF));
  }

  private static Map<ServiceId, String> groupOf(Map<ServiceId, ServiceConfig> services) {
    Map<ServiceId, String> groupOf = new TreeMap<>();
    services.forEach((sid, config) -> {
      String group = config.group();
      if (group != null) {
        groupOf.put(sid, group);
      }
    });
    return Map.copyOf(groupOf);
  }

  /** The rules, narrowed to the nodes that each service can go to. */
  CompiledRules within(
      CompiledRules all, Map<NodeName, NodeState> nodes, Map<ServiceId, ServiceRecord> services) {
    return eligibility().within(replicas.within(all, services), nodes.keySet(), services);
  }

  public Eligibility eligibility() {
    return new Eligibility(starts, impairments);
  }

  /** The selection among the nodes that these narrowed rules allow. */
  public NodeSelection selection(
      CompiledRules narrowed, Usage usage, Map<ServiceId, ServiceRecord> services) {
    return new NodeSelection(
        narrowed, usage, services, sites, replicas, eligibility(), rules.nonStrict());
  }

  /** The master's placement constraints for these services: rules, groups and disks combined. */
  public CompiledRules places(
      Map<ServiceId, ServiceConfig> configs,
      Map<NodeName, NodeState> nodes,
      Map<ServiceId, ServiceRecord> services) {
    return within(compiled(configs, nodes.keySet()).compiled(), nodes, services);
  }

  /** Returns a copy with other replicas. */
  public PlacementReading with(ReplicaPlacement other) {
    return new PlacementReading(
        rules, groups, digest, settings, loads, versions, other, sites, impairments, starts);
  }

  /** Returns a copy with other start constraints. */
  public PlacementReading with(StartConstraints other) {
    return new PlacementReading(
        rules, groups, digest, settings, loads, versions, replicas, sites, impairments, other);
  }

  /** Returns a copy with other impairments. */
  public PlacementReading with(Impairments other) {
    return new PlacementReading(
        rules, groups, digest, settings, loads, versions, replicas, sites, other, starts);
  }

  public PlacementReading with(Loads other) {
    return new PlacementReading(
        rules, groups, digest, settings, other, versions, replicas, sites, impairments, starts);
  }

  /** As if nothing were measured on the nodes. */
  public PlacementReading withoutUsage() {
    return with(
        new Loads(
            loads.sizes(),
            loads.sizes(),
            loads.maxima(),
            loads.taken(),
            loads.guests(),
            loads.omitted()));
  }

  /** No rules and no metrics: load is the service count. */
  public static PlacementReading none() {
    return new PlacementReading(
        RulesFile.empty(),
        GroupsFile.empty(),
        "",
        SchedulerSettings.DEFAULTS,
        Loads.none(),
        Map.of());
  }

  /**
   * Node capacity and service resource usage; a missing entry means unknown.
   *
   * @param sizes the nodes' capacity; their usage is ignored
   * @param measured the nodes' usage
   * @param maxima each service's maximum demand
   * @param taken each service's current usage
   * @param guests guests that the HA manager does not manage, or not yet
   * @param omitted for mode basic, the number of each node's services that a forecast omits
   */
  public record Loads(
      SortedMap<NodeName, NodeLoad> sizes,
      SortedMap<NodeName, NodeLoad> measured,
      Map<ServiceId, Demand> maxima,
      Map<ServiceId, Demand> taken,
      SortedMap<ServiceId, Guest> guests,
      Map<NodeName, Integer> omitted) {
    private static final Function<Map<ServiceId, Demand>, Map<ServiceId, Long>> MEMORY_BYTES =
        maxima -> Values.mapped(maxima, Demand::memoryBytes);

    public Loads {
      sizes = Collections.unmodifiableSortedMap(new TreeMap<>(sizes));
      measured = Collections.unmodifiableSortedMap(new TreeMap<>(measured));
      maxima = Values.unmodifiable(maxima);
      taken = Values.unmodifiable(taken);
      guests = Collections.unmodifiableSortedMap(new TreeMap<>(guests));
      omitted = Map.copyOf(omitted);
    }

    public Loads(
        SortedMap<NodeName, NodeLoad> sizes,
        SortedMap<NodeName, NodeLoad> measured,
        Map<ServiceId, Demand> maxima,
        Map<ServiceId, Demand> taken,
        SortedMap<ServiceId, Guest> guests) {
      this(sizes, measured, maxima, taken, guests, Map.of());
    }

    public Loads with(SortedMap<ServiceId, Guest> unmanaged, Map<NodeName, Integer> counts) {
      return new Loads(sizes, measured, maxima, taken, unmanaged, counts);
    }

    /** For nodes with usage metrics, which include their capacity. */
    public static Loads of(
        SortedMap<NodeName, NodeLoad> measured,
        Map<ServiceId, Demand> maxima,
        Map<ServiceId, Demand> taken,
        SortedMap<ServiceId, Guest> guests) {
      SortedMap<NodeName, NodeLoad> sizes = new TreeMap<>();
      measured.forEach((node, load) ->
          sizes.put(node, new NodeLoad(0, load.maxCpus(), 0, load.maxMemoryBytes())));
      return new Loads(sizes, measured, maxima, taken, guests);
    }

    /** The known memory sizes of nodes and guests. */
    public NodeMemory memory() {
      Map<NodeName, Long> nodeBytes = new HashMap<>();
      sizes.forEach((node, size) -> nodeBytes.put(node, size.maxMemoryBytes()));
      Map<ServiceId, Long> guestBytes = Values.derived(maxima, MEMORY_BYTES);
      Map<ServiceId, NodeName> running = new HashMap<>();
      guests.forEach((sid, guest) -> {
        if (guest.running()) {
          running.put(sid, guest.node());
        }
      });
      return new NodeMemory(nodeBytes, guestBytes, running);
    }

    public static Loads none() {
      return new Loads(new TreeMap<>(), new TreeMap<>(), Map.of(), Map.of(), new TreeMap<>());
    }
  }

  /** A guest and its node. */
  public record Guest(NodeName node, boolean running) {}
}
