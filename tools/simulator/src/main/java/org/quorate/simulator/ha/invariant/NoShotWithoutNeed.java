package org.quorate.simulator.ha.invariant;

import java.util.Map;
import java.util.stream.Stream;
import org.quorate.ha.LockName;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Tree;
import org.quorate.simulator.ha.world.World;

/**
 * A node is powered off only when it blocks a failover: of its own guests, or of guests that wait
 * for a manager while it holds the manager lock. Otherwise its other workloads would be killed
 * needlessly.
 */
public final class NoShotWithoutNeed extends Invariant {
  @Override
  public void switchedOff(World world, SimNode by, SimNode lost) {
    if (!lost.powered()) {
      return; // another node was faster, so this kills nothing
    }
    Tree known = by.knows();
    Tree.Lock manager = known.locks().get(LockName.MANAGER);
    boolean managed = manager != null && manager.holder().equals(lost.name);
    boolean needed =
        waiting(known).anyMatch(guest -> concerns(guest, lost.name))
            || managed
                && waiting(known)
                    .anyMatch(guest ->
                        guest.state() == ServiceState.RECOVERY
                            || world.nodes().stream()
                                .filter(node -> !by.hears(node, 0))
                                .anyMatch(node -> concerns(guest, node.name)));
    check(needed, () -> by.name + " powered off " + lost.name + " although no guest required it");
  }

  /** Guests that should run and are not in an error state. */
  private static Stream<ServiceRecord> waiting(Tree known) {
    return known.managerStatus().services().entrySet().stream()
        .filter(guest ->
            known.services().get(guest.getKey()) != null
                && known.services().get(guest.getKey()).requested() == RequestedState.STARTED)
        .map(Map.Entry::getValue)
        .filter(
            guest -> guest.state() != ServiceState.ERROR && guest.state() != ServiceState.FREEZE);
  }

  private static boolean concerns(ServiceRecord guest, NodeName node) {
    return guest.node().equals(node) || node.equals(guest.target());
  }
}
