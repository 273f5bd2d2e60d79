package org.quorate.ha.daemon;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.lrm.Remedy;
import org.quorate.model.ServiceId;

/** Remedies for guests on their way from who watches them to the LRM; each taken once. */
final class RemedyQueue {
  /** Who watches; of two remedies for one guest the later one in this order counts. */
  enum Watch {
    HALTED,
    HEALTH,
    STORAGES
  }

  /** What one watch gave. */
  private static final class Given {
    /** Neither taken nor withdrawn. */
    private final Map<ServiceId, Remedy> open = new TreeMap<>();

    /** Taken by the LRM since the watch's last round, which empties it. */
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

  /** The LRM carries it out. */
  synchronized void take(ServiceId sid) {
    for (Given its : given.values()) {
      if (its.open.remove(sid) != null) {
        its.taken.add(sid);
      }
    }
  }

  /** Those carried out since the last call. */
  synchronized Set<ServiceId> takeTaken(Watch watch) {
    Set<ServiceId> all = Set.copyOf(of(watch).taken);
    of(watch).taken.clear();
    return all;
  }
}
