package org.quorate.ha.daemon;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.lrm.Remedy;
import org.quorate.model.ServiceId;

/**
 * Passes remedies for guests from the monitors to the LRM. Each is consumed once, and not after a
 * disturbance has outdated the readings that led to it.
 */
final class RemedyQueue {
  /** The monitors; of two remedies for one guest, that of the later monitor in this order wins. */
  enum Watch {
    HALTED,
    HEALTH,
    STORAGES
  }

  /** A remedy, and whether it still applies after these disturbances. */
  private record Order(Remedy remedy, Predicate<Disturbances> valid) {}

  /** The remedies issued by one monitor. */
  private static final class Given {
    /** Pending: neither consumed nor withdrawn. */
    private final Map<ServiceId, Order> open = new TreeMap<>();

    /** Consumed by the LRM since the monitor's last round, which clears this set. */
    private final Set<ServiceId> taken = new TreeSet<>();
  }

  private final Map<Watch, Given> given = new EnumMap<>(Watch.class);

  private final Supplier<Disturbances> disturbances;

  RemedyQueue(Supplier<Disturbances> disturbances) {
    this.disturbances = disturbances;
  }

  private Given of(Watch watch) {
    return given.computeIfAbsent(watch, same -> new Given());
  }

  /** For a guest that has halted, which no disturbance causes or ends. */
  synchronized void give(Watch watch, ServiceId sid, Remedy remedy) {
    of(watch).open.put(sid, new Order(remedy, _ -> true));
  }

  /**
   * For a guest that loses its memory.
   *
   * @param past from before the readings were judged
   */
  synchronized void give(Watch watch, ServiceId sid, Remedy remedy, Disturbances past) {
    of(watch).open.put(sid, new Order(remedy, past::equals));
  }

  synchronized void withdraw(Watch watch, ServiceId sid) {
    of(watch).open.remove(sid);
  }

  Map<ServiceId, Remedy> open() {
    List<Map.Entry<ServiceId, Order>> orders = new ArrayList<>();
    synchronized (this) {
      given.values().forEach(its -> orders.addAll(Map.copyOf(its.open).entrySet()));
    }
    Map<ServiceId, Remedy> all = new TreeMap<>();
    for (Map.Entry<ServiceId, Order> order : orders) {
      if (order.getValue().valid().test(disturbances.get())) {
        all.put(order.getKey(), order.getValue().remedy());
      }
    }
    return all;
  }

  /** Marks the remedy as being executed by the LRM. */
  synchronized void take(ServiceId sid) {
    for (Given its : given.values()) {
      if (its.open.remove(sid) != null) {
        its.taken.add(sid);
      }
    }
  }

  /** The remedies executed since the last call. */
  synchronized Set<ServiceId> takeTaken(Watch watch) {
    Set<ServiceId> all = Set.copyOf(of(watch).taken);
    of(watch).taken.clear();
    return all;
  }
}
