package org.quorate.ha.scheduling;

import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The manager's model of the cluster's load during one round. Mutable: every change of a service's
 * record is applied immediately, so that later decisions of the round see the earlier ones.
 */
public sealed interface Usage permits DeferredUsage, ServiceCounts, ResourceUsage {

  /** A model based on the number of services on each node. */
  static Usage basic(SortedSet<NodeName> online) {
    return basic(online, Map.of());
  }

  /** The same, starting from these numbers. */
  static Usage basic(SortedSet<NodeName> online, Map<NodeName, Integer> initial) {
    return new ServiceCounts(online, initial);
  }

  /**
   * A model based on the services' maximum demand, regardless of their actual usage.
   *
   * @param sizes of nodes; only online nodes count, and {@code cpus} and {@code memoryBytes} are
   *     ignored
   * @return empty if the capacity of an online node is unknown
   */
  static Optional<Usage> ofMaxima(
      SortedSet<NodeName> online, SortedMap<NodeName, NodeLoad> sizes, Demands demands) {
    SortedMap<NodeName, NodeLoad> unused = new TreeMap<>();
    sizes.forEach((node, size) ->
        unused.put(node, new NodeLoad(0, size.maxCpus(), 0, size.maxMemoryBytes())));
    return ResourceUsage.of(ResourceUsage.Measure.MAXIMA, online, unused, demands);
  }

  /**
   * A model based on the nodes' measured usage, plus the maximum demand of services about to start.
   *
   * @return empty if an online node has no metrics
   */
  static Optional<Usage> ofMeasured(
      SortedSet<NodeName> online, SortedMap<NodeName, NodeLoad> measured, Demands demands) {
    return ResourceUsage.of(ResourceUsage.Measure.MEASURED, online, measured, demands);
  }

  /** The services' resource demands. */
  interface Demands {
    /** The service's maximum demand; null = unknown. */
    @Nullable Demand maximum(ServiceId sid);

    /** The service's current usage; null = unknown. */
    @Nullable Demand measured(ServiceId sid);
  }

  /** The nodes that can be given work: those online. */
  SortedSet<NodeName> nodes();

  /**
   * Sets the service's occupancy, replacing any previous one.
   *
   * @return false if it occupies a node but its demand is unknown; it is then not counted
   */
  boolean put(ServiceId sid, Occupancy where);

  void remove(ServiceId sid);

  /** Whether the service occupies an online node. */
  boolean contains(ServiceId sid);

  /**
   * The score of each online node with this service started there; lower is better.
   *
   * @return empty if the service's demand is unknown
   */
  Optional<SequencedMap<NodeName, Double>> scoresToStart(ServiceId sid);

  /** Loads to be balanced; empty when only services are counted. */
  SortedMap<NodeName, NodeLoad> balancedLoads();

  /**
   * The part of {@link #balancedLoads()} that migrates with this service; empty if it is not
   * placed.
   */
  Optional<Demand> balancedDemand(ServiceId sid);
}
