package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorate.simulator.ha.world.HeldGuests;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * A fault of Corosync alone costs the guests outside HA nothing: a node whose daemon runs
 * undisturbed does not block a storage that would have taken a guest's writes before its kill.
 */
public final class NoNeedlessBarrier extends Invariant {
  /** From the end of a lease until the watchdog fires. */
  private static final long HOLD_MS = 11_000;

  /** How many barriers of each node were checked. */
  private final Map<SimNode, Integer> checked = new HashMap<>();

  @Override
  public void after(World world) {
    for (SimNode node : world.nodes()) {
      if (node.held.barriers.isPresent()) {
        List<HeldGuests.Barrier> all = node.held.closedBarriers();
        all.subList(checked.getOrDefault(node, 0), all.size()).forEach(one -> look(node, one));
        checked.put(node, all.size());
      }
    }
  }

  private void look(SimNode node, HeldGuests.Barrier barrier) {
    if (node.isPrompt(HOLD_MS) && node.nowMs() - node.daemonSinceMs() > HOLD_MS) {
      check(
          barrier.drainMs().orElse(Long.MAX_VALUE) >= barrier.leftMs(),
          () ->
              "%s stalls all users of its storage, although %s needed only %d of the remaining %d ms"
                  .formatted(
                      node.name, barrier.guest(), barrier.drainMs().orElse(0), barrier.leftMs()));
    }
  }
}
