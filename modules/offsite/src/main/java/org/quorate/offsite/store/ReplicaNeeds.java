package org.quorate.offsite.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.offsite.store.history.DamagedHistory;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.RequiredObject;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.GuestDefinition;

/** Lists what the recovery points of a replica refer to in this cluster. */
final class ReplicaNeeds {
  /** The other cluster chooses the names, and they are stored in {@code /etc/pve}. */
  private static final int NEEDS_MAX = 256;

  private static final int NAME_CHARS_MAX = 200;

  private ReplicaNeeds() {}

  /** Each object once; first those of the newest point, which need not be stored yet. */
  static List<RequiredObject> of(
      GuestDefinition newest, ReplicaHistory history, ArrivalCheck arrivals) throws IOException {
    Map<List<String>, RequiredObject> needs = new LinkedHashMap<>();
    add(newest, true, arrivals, needs);
    Set<String> read = new HashSet<>();
    for (StoredPoint point : history.manifest().points().reversed()) {
      try {
        if (read.add(point.definition())) {
          add(history.definition(point), false, arrivals, needs);
        }
      } catch (DamagedHistory unusable) {
        continue; // such a point needs nothing
      }
    }
    return needs.values().stream()
        .filter(need -> need.name().length() <= NAME_CHARS_MAX)
        .limit(NEEDS_MAX)
        .toList();
  }

  private static void add(
      GuestDefinition guest,
      boolean current,
      ArrivalCheck arrivals,
      Map<List<String>, RequiredObject> needs) {
    List<RequiredObject> found =
        new ArrayList<>(RequiredObject.inGuest(guest.type(), guest.vmid(), guest.config()));
    for (NamedObject name : arrivals.firewallNames(guest)) {
      found.add(RequiredObject.of(name, "firewall", true));
    }
    for (RequiredObject one : found) {
      needs.putIfAbsent(
          List.of(one.kind(), one.name()),
          new RequiredObject(one.kind(), one.name(), one.key(), current));
    }
  }
}
