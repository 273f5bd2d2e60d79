package org.quorate.ha.scheduling;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;

/**
 * The online nodes on which a service consumes resources.
 *
 * @param current its node; null if it has none or the node is not online
 * @param target its migration target; null if it is not migrating or the target is not online
 * @param running whether its usage is included in its node's measured usage
 */
public record Occupancy(@Nullable NodeName current, @Nullable NodeName target, boolean running) {

  /** Derives the occupancy from the manager's record and the online nodes. */
  public static Occupancy of(ServiceRecord service, Set<NodeName> online) {
    NodeName current =
        loadsItsNode(service.state()) && online.contains(service.node()) ? service.node() : null;
    NodeName to = service.target();
    NodeName target =
        to != null && loadsItsTarget(service.state()) && online.contains(to) ? to : null;
    boolean running = service.state() == ServiceState.STARTED ? service.running() : current != null;
    return new Occupancy(current, target, running);
  }

  /** A guest outside HA management. */
  public static Occupancy ofGuest(NodeName node, boolean running, Set<NodeName> online) {
    return new Occupancy(running && online.contains(node) ? node : null, null, running);
  }

  /** Its future node: the target, or else the current node; null = none. */
  public @Nullable NodeName destination() {
    return target != null ? target : current;
  }

  private static boolean loadsItsNode(ServiceState state) {
    return switch (state) {
      case STARTED, REQUEST_STOP, FENCE, FREEZE, ERROR, RECOVERY, MIGRATE, RELOCATE -> true;
      case STOPPED, REQUEST_START, REQUEST_START_BALANCE -> false;
    };
  }

  private static boolean loadsItsTarget(ServiceState state) {
    return switch (state) {
      case MIGRATE, RELOCATE, REQUEST_START_BALANCE -> true;
      case STARTED, REQUEST_STOP, FENCE, FREEZE, ERROR, RECOVERY, STOPPED, REQUEST_START -> false;
    };
  }
}
