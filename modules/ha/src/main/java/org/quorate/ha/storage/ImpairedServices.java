package org.quorate.ha.storage;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.quorate.ha.crm.ClusterLoad;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.placement.NodeSelection;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.StorageConstraints;
import org.quorate.ha.placement.StoragePolicy;
import org.quorate.ha.probe.HealthReading;
import org.quorate.ha.probe.SteadyServices;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Finds the guests that run in steady state on a node that cannot reach one of their storages. */
public final class ImpairedServices {
  private ImpairedServices() {}

  /**
   * Returns the impaired guests.
   *
   * @param reading the input of the LRM's last round
   * @param after the memory after that round
   * @param told nodes that recently reported their storages; only they can take over a guest
   */
  public static Map<ServiceId, StorageWatch.Impaired> of(
      PlacementReading placement, LrmReading reading, LrmMemory after, Set<NodeName> told) {
    Map<ServiceId, StorageWatch.Impaired> impaired = new TreeMap<>();
    Map<ServiceId, StorageConstraints.Guest> guests = placement.storages().guests();
    SteadyServices.of(guests.keySet(), reading, after)
        .forEach(
            (sid, limits) -> {
              StorageConstraints.Guest guest = guests.get(sid);
              String lack = guest == null ? null : guest.without().get(reading.self());
              if (guest != null && lack != null) {
                boolean elsewhere =
                    guest.movable()
                        && mayLeave(limits)
                        && hasOtherNode(placement, reading, after.seen(), told, sid);
                impaired.put(sid, new StorageWatch.Impaired(guest.policy(), lack, elsewhere));
              }
            });
    return impaired;
  }

  /** Marks those of the guests to be relocated whose end could not be proven. */
  public static Map<ServiceId, StorageWatch.Impaired> withProofs(
      Map<ServiceId, StorageWatch.Impaired> impaired, Predicate<ServiceId> canEnd) {
    Map<ServiceId, StorageWatch.Impaired> checked = new TreeMap<>(impaired);
    checked.replaceAll(
        (sid, how) ->
            how.policy() == StoragePolicy.RELOCATE && how.elsewhere() && !canEnd.test(sid)
                ? new StorageWatch.Impaired(how.policy(), how.lack(), true, false)
                : how);
    return checked;
  }

  private static boolean mayLeave(HealthReading.Limits limits) {
    return limits.maxRelocate() > 0;
  }

  /**
   * Whether the master will find another node when the LRM reports that the service cannot start
   * here.
   */
  private static boolean hasOtherNode(
      PlacementReading placement,
      LrmReading reading,
      ManagerStatus status,
      Set<NodeName> told,
      ServiceId sid) {
    Map<ServiceId, ServiceConfig> configs = reading.services();
    ServiceRecord record = status.services().get(sid);
    if (configs == null || record == null) {
      return false;
    }
    SortedSet<NodeName> online = new TreeSet<>();
    status
        .nodes()
        .forEach(
            (node, state) -> {
              if (state == NodeState.ONLINE) {
                online.add(node);
              }
            });
    return new NodeSelection(
            placement.places(configs, status.nodes(), status.services()),
            ClusterLoad.of(placement, online, status.services()),
            status.services(),
            placement.sites(),
            ReplicaPlacement.NONE,
            placement.starts().stalled())
        .choose(sid, record.withFailedNodes(List.of(reading.self())), true, Preference.TRY_NEXT)
        .node()
        .filter(node -> !node.equals(reading.self()) && told.contains(node))
        .filter(node -> !placement.starts().stalled().contains(node))
        .filter(node -> placement.storages().lack(sid, node).isEmpty())
        .isPresent();
  }
}
