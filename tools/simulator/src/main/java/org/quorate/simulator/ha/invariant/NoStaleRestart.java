package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * A guest is restarted for a lost storage only if its node has really lacked that storage since its
 * last resume, barrier and loss of quorum.
 */
public final class NoStaleRestart extends Invariant {
  private static final long LOOK_EVERY_MS = 250;

  /** When each node last resumed a guest, or was seen with a barrier or without quorum. */
  private final Map<SimNode, Long> disturbedMs = new HashMap<>();

  private long lookedMs;

  @Override
  public void after(World world) {
    if (world.schedule.nowMs() - lookedMs >= LOOK_EVERY_MS) {
      lookedMs = world.schedule.nowMs();
      for (SimNode node : world.nodes()) {
        if (!node.quorate() || node.held.barriers.isPresent()) {
          disturbedMs.put(node, lookedMs);
        }
      }
    }
  }

  @Override
  public void released(World world, SimNode node, ServiceId guest, long suspendedMs) {
    disturbedMs.put(node, node.nowMs());
  }

  @Override
  public void leavesForStorage(World world, SimNode node, ServiceId guest) {
    long calmMs = node.nowMs() - disturbedMs.getOrDefault(node, 0L);
    check(
        node.facilities.of(Facilities.STORAGE).occurredWithin(calmMs),
        () ->
            "%s restarts %s for a storage that has worked since its last disturbance, %d ms ago"
                .formatted(node.name, guest, calmMs));
  }
}
