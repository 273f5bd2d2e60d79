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
 * Services of which a storage is away from some node. They are placed on nodes that have all their
 * storages, as long as there is one; where they are they may stay.
 */
public record StorageConstraints(Map<ServiceId, Guest> guests) {
  /** Every storage is where it should be. */
  public static final StorageConstraints NONE = new StorageConstraints(Map.of());

  /**
   * One service.
   *
   * @param movable its disks are on storages that several nodes share
   * @param without the nodes that lack one of its storages, each with what is to be said of it:
   *     {@code cannot reach storage 'filer' (for 75 s)}
   */
  public record Guest(StoragePolicy policy, boolean movable, SortedMap<NodeName, String> without) {
    public Guest {
      without = Collections.unmodifiableSortedMap(new TreeMap<>(without));
    }
  }

  public StorageConstraints {
    guests = Map.copyOf(guests);
  }

  /** What the node lacks for the service; empty when nothing is known to lack. */
  public Optional<String> lack(ServiceId sid, NodeName node) {
    Guest guest = guests.get(sid);
    return guest == null ? Optional.empty() : Optional.ofNullable(guest.without().get(node));
  }

  /**
   * The rules, within which such services go only where their storages are.
   *
   * @param nodes of the cluster
   * @param services those that the rules are asked about, and where they are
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
