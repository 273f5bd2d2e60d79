package org.quorate.ha.forecast;

import java.util.Collection;
import java.util.Map;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.ServiceId;

/**
 * Decides whether a cluster has reached a steady state after a failure: nothing is migrating or
 * waiting.
 */
final class Convergence {
  private Convergence() {}

  static boolean isOver(ForecastCluster world) {
    if (!world.underWay.isEmpty()) {
      return false;
    }
    // Until the fencing ends, the few services of the lost nodes decide.
    return world.lost.stream().allMatch(node -> areAtRest(world, world.status.servicesOn(node)))
        && areAtRest(world, world.status.services().entrySet());
  }

  private static boolean areAtRest(
      ForecastCluster world, Collection<Map.Entry<ServiceId, ServiceRecord>> services) {
    for (Map.Entry<ServiceId, ServiceRecord> service : services) {
      ServiceConfig config = world.services.get(service.getKey());
      if (config != null
          && !isAtRest(world, service.getValue(), config)
          && !waitsInVain(world, service.getKey(), service.getValue())) {
        return false;
      }
    }
    return true;
  }

  private static boolean waitsInVain(ForecastCluster world, ServiceId sid, ServiceRecord record) {
    if (record.state() == ServiceState.STOPPED) {
      return !world.lost.contains(record.node())
          && Displacement.waiting(world.status, sid).isPresent();
    }
    return record.state() == ServiceState.STARTED && world.waitsInVain(sid, record.node());
  }

  private static boolean isAtRest(
      ForecastCluster world, ServiceRecord record, ServiceConfig config) {
    boolean nodeLost = world.lost.contains(record.node());
    // The CRM does not fence a node in maintenance for a stopped guest, which therefore stays
    // there.
    boolean inMaintenance = world.status.node(record.node()) == NodeState.MAINTENANCE;
    return switch (record.state()) {
      case STARTED -> record.running() && !nodeLost && config.requested() == RequestedState.STARTED;
      case STOPPED ->
          config.requested() == RequestedState.DISABLED
              || config.requested() == RequestedState.STOPPED && (!nodeLost || inMaintenance);
      case RECOVERY, ERROR, FREEZE -> true;
      case REQUEST_START, REQUEST_START_BALANCE, MIGRATE, RELOCATE, REQUEST_STOP, FENCE -> false;
    };
  }
}
