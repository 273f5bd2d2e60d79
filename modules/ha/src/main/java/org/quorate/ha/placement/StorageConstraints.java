package org.quorate.ha.placement;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Services with a storage that is unreachable from some node. They are placed on nodes that reach
 * all their storages, if there are any, but may stay on their current node.
 */
public record StorageConstraints(Map<ServiceId, Guest> guests) {
  /** All storages are reachable. */
  public static final StorageConstraints NONE = new StorageConstraints(Map.of());

  /**
   * One service.
   *
   * @param movable its disks are on shared storage
   * @param without the nodes that cannot reach one of its storages, each with a description: {@code
   *     cannot reach storage 'filer' (for 75 s)}
   */
  public record Guest(StoragePolicy policy, boolean movable, SortedMap<NodeName, String> without) {
    public Guest {
      without = Collections.unmodifiableSortedMap(new TreeMap<>(without));
    }
  }

  public StorageConstraints {
    guests = Map.copyOf(guests);
  }

  /** Describes the service's storage that the node cannot reach; empty if none is known. */
  public Optional<String> lack(ServiceId sid, NodeName node) {
    Guest guest = guests.get(sid);
    return guest == null ? Optional.empty() : Optional.ofNullable(guest.without().get(node));
  }

  /**
   * The rules, narrowed to the nodes that reach these services' storages.
   *
   * @param nodes of the cluster
   * @param services the services to place, and their current nodes
   */
  public CompiledRules within(
      CompiledRules rules, Set<NodeName> nodes, Map<ServiceId, ServiceRecord> services) {
    Map<ServiceId, Set<NodeName>> places = new HashMap<>();
    guests.forEach(
        (sid, guest) -> {
          ServiceRecord record = services.get(sid);
          Set<NodeName> its = new HashSet<>(nodes);
          its.removeAll(guest.without().keySet());
          if (record != null && !its.isEmpty()) {
            its.add(record.node());
            places.put(sid, its);
          }
        });
    return places.isEmpty() ? rules : rules.within(places);
  }
}
