package org.quorate.simulator.cluster.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * Faults that are confined to a minority of the nodes stop no guest and reset no host elsewhere.
 */
public final class MinorityStopsNothing extends Invariant {
  private final FaultyNodes faulty;

  /** When each host was last seen to have lost power. */
  private final Map<NodeName, Long> lostPowerMs = new HashMap<>();

  public MinorityStopsNothing(FaultyNodes faulty) {
    this.faulty = faulty;
  }

  @Override
  public void after(World world) {
    for (SimNode node : world.nodes()) {
      if (node.lostPowerMs() >= 0
          && node.lostPowerMs() != lostPowerMs.getOrDefault(node.name, -1L)) {
        lostPowerMs.put(node.name, node.lostPowerMs());
        requireFaulty(node, node.name + " was reset or powered off");
      }
      faulty.observe(node);
    }
  }

  @Override
  public void ending(World world, SimNode node, ServiceId guest) {
    ServiceRecord record = node.knows().managerStatus().services().get(guest);
    boolean migrates =
        record != null && record.state() == ServiceState.MIGRATE && node.hasJob(guest);
    boolean byHand = node.hasJob(guest) && node.knows().isOutsideHa(guest);
    if (node.on() && !migrates && !byHand) {
      requireFaulty(node, guest + " was stopped on " + node.name);
    }
  }

  private void requireFaulty(SimNode node, String what) {
    faulty
        .confinedTo(node.nowMs())
        .ifPresent(nodes ->
            check(
                nodes.contains(node.name),
                () -> what + ", although the faults were confined to " + nodes));
  }
}
