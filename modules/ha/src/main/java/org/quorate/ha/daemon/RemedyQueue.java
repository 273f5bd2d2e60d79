package org.quorate.ha.daemon;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.lrm.Remedy;
import org.quorate.model.ServiceId;

/** Passes remedies for guests from the monitors to the LRM; each remedy is consumed once. */
final class RemedyQueue {
  /** The monitors; of two remedies for one guest, that of the later monitor in this order wins. */
  enum Watch {
    HALTED,
    HEALTH,
    STORAGES
  }

  /** The remedies issued by one monitor. */
  private static final class Given {
    /** Pending: neither consumed nor withdrawn. */
    private final Map<ServiceId, Remedy> open = new TreeMap<>();

    /** Consumed by the LRM since the monitor's last round, which clears this set. */
    private final Set<ServiceId> taken = new TreeSet<>();
  }

  private final Map<Watch, Given> given = new EnumMap<>(Watch.class);

  private Given of(Watch watch) {
    return given.computeIfAbsent(watch, same -> new Given());
  }

  synchronized void give(Watch watch, ServiceId sid, Remedy remedy) {
    of(watch).open.put(sid, remedy);
  }

  synchronized void withdraw(Watch watch, ServiceId sid) {
    of(watch).open.remove(sid);
  }

  synchronized Map<ServiceId, Remedy> open() {
    Map<ServiceId, Remedy> all = new TreeMap<>();
    given.values().forEach(its -> all.putAll(its.open));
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
