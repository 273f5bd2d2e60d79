package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * A guest loses its memory only on request, if it crashes, if its host loses power, or if another
 * node has taken it over. Otherwise its node may kill it, or be reset, only for these reasons:
 *
 * <ul>
 *   <li>Leases do not count, or did not at some time.
 *   <li>The node shuts down, or is fenced at the storage.
 *   <li>Its HA daemon was paused or dead, or a fault keeps the hold from being proven.
 *   <li>The guest has just arrived, and has no stamp yet.
 *   <li>For a reset: another guest is starting or cannot be ended, or one with blocked writes was
 *       taken over.
 * </ul>
 */
public final class GuestsKeepMemory extends Invariant {
  /** From a discard until the reset for its blocked writes, the latest effect of an exception. */
  private static final long EFFECT_MAX_MS = 35_000;

  private static final long LOOK_EVERY_MS = 250;

  /** When each node last had an exception. */
  private final Map<SimNode, Long> excusedMs = new HashMap<>();

  /** The guests that were taken from each node, until they run there again. */
  private final Set<Map.Entry<NodeName, ServiceId>> taken = new HashSet<>();

  /** Whether leases have ever not counted. */
  private boolean mixed;

  /** When the nodes were last looked at. */
  private long lookedMs;

  @Override
  public void after(World world) {
    if (!mixed && world.schedule.nowMs() - lookedMs >= LOOK_EVERY_MS) {
      look(world);
    }
  }

  private void look(World world) {
    lookedMs = world.schedule.nowMs();
    mixed |= world.mixed();
    taken.removeIf(guest -> world.node(guest.getKey()).runs(guest.getValue()));
    for (SimNode node : world.nodes()) {
      if (node.on()
          && (!node.isResponsive()
              || node.isShuttingDown()
              || node.held.mayFail()
              || world.storage.refuses(node.name))) {
        excusedMs.put(node, lookedMs);
      }
    }
  }

  @Override
  public void recovered(World.Recovery recovery) {
    taken.add(Map.entry(recovery.from(), recovery.service()));
  }

  @Override
  public void givenUp(World world, SimNode node, ServiceId guest, boolean reset) {
    look(world);
    if (!mixed) {
      check(
          taken.contains(Map.entry(node.name, guest))
              || excusedMs.get(node) instanceof Long atMs && lookedMs - atMs <= EFFECT_MAX_MS
              || isNew(world, node, guest)
              || reset && (node.hasUnfinishedWork() || hasStaleWrites(node)),
          () ->
              "%s loses its memory without need: %s %s"
                  .formatted(guest, node.name, reset ? "is reset" : "kills it"));
    }
  }

  private boolean isNew(World world, SimNode node, ServiceId guest) {
    return !node.held.hasStamp(guest)
        && lookedMs - world.lives.of(guest).getLast().hereSinceMs() <= EFFECT_MAX_MS;
  }

  private boolean hasStaleWrites(SimNode node) {
    return taken.stream()
        .anyMatch(guest ->
            guest.getKey().equals(node.name) && node.held.hasQueuedWrites(guest.getValue()));
  }

  @Override
  public boolean holdsWithALyingDevice() {
    return false;
  }
}
