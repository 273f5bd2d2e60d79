package org.quorate.simulator.cluster.invariant;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.NoGuestLeftDown;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * While the faults are confined to a minority of the nodes, a guest that is down runs again without
 * waiting for them to end. Exempt is a guest whose writes a host still holds, and one on which a
 * paused API has begun an operation, and one that its faulty node may run without a lease.
 */
public final class MinorityPreventsNoFailover extends Invariant {
  /** A lease of 33 s is seen to lapse for the manager lock, then for the agent lock. */
  private static final long PATIENCE_MS = 80_000;

  private static final long LOOK_EVERY_MS = 1_000;

  private final FaultyNodes faulty;

  /** Since when each guest is down although it should fail over. */
  private final Map<ServiceId, Long> downSinceMs = new HashMap<>();

  /** The guests that an administrator has taken out of HA; never emptied. */
  private final Set<ServiceId> wasOutsideHa = new HashSet<>();

  private long lookedMs;

  public MinorityPreventsNoFailover(FaultyNodes faulty) {
    this.faulty = faulty;
  }

  @Override
  public void after(World world) {
    long nowMs = world.schedule.nowMs();
    world
        .services()
        .forEach((sid, config) -> {
          if (config.requested() == RequestedState.IGNORED) {
            wasOutsideHa.add(sid);
          }
        });
    if (nowMs - lookedMs < LOOK_EVERY_MS) {
      return;
    }
    lookedMs = nowMs;
    Optional<Set<NodeName>> nodes = faulty.confinedTo(nowMs);
    long patienceMs = faulty.promiseLeases() ? PATIENCE_MS : NoGuestLeftDown.PATIENCE_MS;
    world
        .managerStatus()
        .services()
        .forEach((sid, record) -> {
          if (nodes.isEmpty()
              || !isDown(world, sid)
              || mayRunUnprotected(world, sid, record)
              || world.node(record.node()).api.holds(sid)) {
            downSinceMs.remove(sid);
            return;
          }
          long sinceMs =
              Math.max(downSinceMs.computeIfAbsent(sid, _ -> nowMs), faulty.changedMs(nowMs));
          check(
              nowMs - sinceMs <= patienceMs,
              () ->
                  "%s is down for %d s, although the faults are confined to %s: %s"
                      .formatted(sid, (nowMs - sinceMs) / 1000, nodes.orElseThrow(), record));
        });
  }

  private boolean mayRunUnprotected(World world, ServiceId sid, ServiceRecord record) {
    SimNode node = world.node(record.node());
    LrmStatus lrm = node.knows().lrmStatuses().get(node.name);
    return wasOutsideHa.contains(sid) && !record.isGuarded() && (lrm == null || !lrm.knows(record));
  }

  private static boolean isDown(World world, ServiceId sid) {
    return world.nodes().stream().noneMatch(node -> node.runs(sid) || node.cannotRelease(sid));
  }
}
