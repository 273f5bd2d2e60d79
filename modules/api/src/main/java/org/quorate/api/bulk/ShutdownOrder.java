package org.quorate.api.bulk;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.guest.config.Startup;
import org.quorate.ha.order.OrderRule;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/**
 * The order in which the guests of a whole cluster shut down: the reverse of their {@code startup}
 * order. A guest that HA's start order puts after another one goes down before it in any case.
 */
final class ShutdownOrder {
  /**
   * Where a guest starts.
   *
   * @param order the highest {@code order} of the guest and of those that it starts after
   * @param depth the length of the longest chain of guests that it starts after
   */
  private record Place(long order, int depth) {}

  private final Map<ServiceId, Startup> guests = new HashMap<>();
  private final List<OrderRule> rules;

  /** The places that have been computed. */
  private final Map<ServiceId, Place> places = new HashMap<>();

  private ShutdownOrder(List<OrderRule> rules) {
    this.rules = rules;
  }

  /**
   * Returns the guests in stages; those of one stage shut down together.
   *
   * @param rules without cycles
   */
  static List<SortedSet<VmId>> stages(Map<VmId, Startup> guests, List<OrderRule> rules) {
    ShutdownOrder order = new ShutdownOrder(rules);
    guests.forEach((vmid, startup) -> order.guests.put(NodeGuests.service(vmid), startup));
    SortedMap<Place, SortedSet<VmId>> stages =
        new TreeMap<>(
            Comparator.comparingLong(Place::order).thenComparingInt(Place::depth).reversed());
    for (VmId vmid : guests.keySet()) {
      stages
          .computeIfAbsent(order.place(NodeGuests.service(vmid)), any -> new TreeSet<>())
          .add(vmid);
    }
    return new ArrayList<>(stages.values());
  }

  private Place place(ServiceId guest) {
    Place place = places.get(guest);
    if (place == null) {
      long order = guests.getOrDefault(guest, Startup.UNSAID).place();
      int depth = 0;
      for (ServiceId earlier : startsAfter(guest)) {
        Place its = place(earlier);
        order = Math.max(order, its.order());
        depth = Math.max(depth, its.depth() + 1);
      }
      place = new Place(order, depth);
      places.put(guest, place);
    }
    return place;
  }

  private List<ServiceId> startsAfter(ServiceId guest) {
    return rules.stream()
        .filter(rule -> rule.resources().contains(guest))
        .flatMap(rule -> rule.after().stream())
        .filter(guests::containsKey)
        .toList();
  }
}
