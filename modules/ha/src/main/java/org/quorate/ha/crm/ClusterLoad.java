package org.quorate.ha.crm;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.scheduling.DeferredUsage;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.Occupancy;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The load of the online nodes, according to the scheduler settings. */
public final class ClusterLoad {
  private ClusterLoad() {}

  /**
   * The load as the master sees it at the start of its round; falls back to service counts if the
   * load is unknown.
   */
  public static Usage of(
      PlacementReading placement,
      SortedSet<NodeName> online,
      Map<ServiceId, ServiceRecord> services) {
    return filled(
        empty(placement, online).orElseGet(() -> Usage.basic(online)), placement, services);
  }

  /** That model with the services as they are now, and the other guests. */
  static Usage filled(
      Usage empty, PlacementReading placement, Map<ServiceId, ServiceRecord> services) {
    Map<ServiceId, ServiceRecord> now = Values.sorted(services);
    return new DeferredUsage(
        empty,
        usage -> {
          Set<NodeName> online = new HashSet<>(usage.nodes());
          now.forEach((sid, record) -> usage.put(sid, Occupancy.of(record, online)));
          putGuests(usage, placement, now.keySet());
        });
  }

  /** The load model without any service; empty if the nodes' capacity or usage is unknown. */
  static Optional<Usage> empty(PlacementReading placement, SortedSet<NodeName> online) {
    PlacementReading.Loads loads = placement.loads();
    Usage.Demands demands = new Demands(loads);
    return switch (placement.settings().effectiveMode()) {
      case BASIC -> Optional.of(Usage.basic(online, loads.omitted()));
      case STATIC -> Usage.ofMaxima(online, loads.sizes(), demands);
      case DYNAMIC -> Usage.ofMeasured(online, loads.measured(), demands);
    };
  }

  /** Adds the guests outside HA management, which consume resources too. */
  private static void putGuests(Usage usage, PlacementReading placement, Set<ServiceId> services) {
    placement
        .loads()
        .guests()
        .forEach((sid, guest) -> {
          if (!services.contains(sid)) {
            usage.put(sid, Occupancy.ofGuest(guest.node(), guest.running(), usage.nodes()));
          }
        });
  }

  private record Demands(PlacementReading.Loads loads) implements Usage.Demands {
    @Override
    public @Nullable Demand maximum(ServiceId sid) {
      return loads.maxima().get(sid);
    }

    @Override
    public @Nullable Demand measured(ServiceId sid) {
      return loads.taken().get(sid);
    }
  }
}
