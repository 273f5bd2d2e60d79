package org.quorate.ha.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.MapDraft;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Running services that can only migrate together. */
public final class Bundles {
  private Bundles() {}

  /**
   * The bundles by their leader, which is their first member. Services whose partners are migrating
   * or on other nodes belong to no bundle.
   */
  public static SortedMap<ServiceId, SortedSet<ServiceId>> of(
      Map<ServiceId, ServiceRecord> services, CompiledRules rules) {
    SortedMap<ServiceId, SortedSet<ServiceId>> bundles = new TreeMap<>();
    for (Map.Entry<ServiceId, ServiceRecord> entry : new TreeMap<>(services).entrySet()) {
      if (entry.getValue().state() == ServiceState.STARTED) {
        SortedSet<ServiceId> members = members(entry.getKey(), services, rules);
        if (!members.isEmpty()) {
          bundles.put(members.first(), members);
        }
      }
    }
    return bundles;
  }

  private static SortedSet<ServiceId> members(
      ServiceId sid, Map<ServiceId, ServiceRecord> services, CompiledRules rules) {
    SortedSet<ServiceId> members = new TreeSet<>();
    members.add(sid);
    ServiceRecord self = services.get(sid);
    for (ServiceId partner : rules.positive(sid)) {
      ServiceRecord record = services.get(partner);
      if (record == null || self == null) {
        continue;
      }
      boolean moving =
          record.state() == ServiceState.MIGRATE || record.state() == ServiceState.RELOCATE;
      boolean running = record.state() == ServiceState.STARTED;
      if (moving || (running && !record.node().equals(self.node()))) {
        return Collections.emptySortedSet();
      }
      if (running) {
        members.add(partner);
      }
    }
    return members;
  }

  /** The service, then those of its positive affinity partners that are not stopped. */
  public static List<ServiceId> following(
      ServiceId sid, CompiledRules rules, Map<ServiceId, ServiceRecord> services) {
    List<ServiceId> bundle = new ArrayList<>(List.of(sid));
    for (ServiceId partner : rules.positive(sid)) {
      ServiceRecord record = services.get(partner);
      if (record != null && record.state() != ServiceState.STOPPED) {
        bundle.add(partner);
      }
    }
    return bundle;
  }

  /** Whether the node has the memory for all of these services. */
  public static boolean fits(
      List<ServiceId> bundle,
      NodeName node,
      NodeMemory memory,
      Map<ServiceId, ServiceRecord> services) {
    return memory
        .shortage(
            bundle.getFirst(),
            node,
            bundle.size() == 1 ? services : movedTo(node, bundle, services))
        .isEmpty();
  }

  /** The records as they would be with these services on that node. */
  public static Map<ServiceId, ServiceRecord> movedTo(
      NodeName node, List<ServiceId> bundle, Map<ServiceId, ServiceRecord> services) {
    Map<ServiceId, ServiceRecord> after = new MapDraft<>(services);
    bundle.forEach(
        sid -> after.computeIfPresent(sid, (_, record) -> record.withNode(node).withTarget(null)));
    return after;
  }
}
