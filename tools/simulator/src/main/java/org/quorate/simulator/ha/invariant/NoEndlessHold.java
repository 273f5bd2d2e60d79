package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * A guest that is held on an undisturbed node with a lease soon resumes, ends, or is in the hands
 * of the LRM or of the master's recovery.
 */
public final class NoEndlessHold extends Invariant {
  /** The documented 30 s, and the rounds before and after them. */
  private static final long PATIENCE_MS = 40_000;

  private static final long LOOK_EVERY_MS = 1_000;

  private record Wait(SimNode node, long lease, ServiceId guest) {}

  /** When each wait was first seen; replaced by each look. */
  private Map<Wait, Long> sinceMs = Map.of();

  private long lookedMs;

  @Override
  public void after(World world) {
    if (world.schedule.nowMs() - lookedMs < LOOK_EVERY_MS) {
      return;
    }
    lookedMs = world.schedule.nowMs();
    Map<Wait, Long> waits = new HashMap<>();
    for (SimNode node : world.nodes()) {
      for (ServiceId guest : world.services().keySet()) {
        if (node.held.isLeftAlone(guest) && canDecide(node) && !isRecovered(node, guest)) {
          Wait wait = new Wait(node, node.watchdog.lease().orElseThrow(), guest);
          waits.put(wait, sinceMs.getOrDefault(wait, lookedMs));
        }
      }
    }
    sinceMs = waits;
    waits.forEach((wait, atMs) ->
        check(
            lookedMs - atMs <= PATIENCE_MS,
            () ->
                "%s is held on %s, which has had a lease for %d s, and nobody acts on it"
                    .formatted(wait.guest(), wait.node().name, (lookedMs - atMs) / 1000)));
  }

  private static boolean canDecide(SimNode node) {
    return node.isSound()
        && node.isPrompt(LOOK_EVERY_MS)
        && node.hasOpenEpoch()
        && node.nowMs() - node.daemonSinceMs() > LOOK_EVERY_MS
        && node.watchdog.lease().isPresent();
  }

  private static boolean isRecovered(SimNode node, ServiceId guest) {
    return node.knows().managerStatus().services().get(guest) instanceof ServiceRecord record
        && (record.state() == ServiceState.FENCE || record.state() == ServiceState.RECOVERY);
  }
}
