package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Profile;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * A guest that should run, and that a quorate node could start, runs without manual intervention.
 *
 * <p>This is judged by the world's true state, not by the managers' view: such a guest must be
 * running once nothing has changed externally for the grace period. Exempt are guests for which an
 * administrator has decided otherwise (frozen, disarmed, a start order, a probe), guests whose
 * starts have failed for a reason that no check can detect, and clusters with foreign managers. So
 * are guests with resource affinity, and those that their node may run without a lease.
 */
public final class NoGuestLeftDown extends Invariant {
  /**
   * Time for a lock to expire (120 s), the new master to take the agent lock, and the guest to
   * start.
   */
  public static final long PATIENCE_MS = 150_000;

  private static final long LOOK_EVERY_MS = 1_000;

  private final long patienceMs;

  /** Since when each guest is down although it could run. */
  private final Map<ServiceId, Long> downSinceMs = new HashMap<>();

  /** Guests whose starts may have failed for valid reasons; never emptied. */
  private final Set<ServiceId> suspect = new HashSet<>();

  private long lookedMs;

  public NoGuestLeftDown() {
    this(PATIENCE_MS);
  }

  public NoGuestLeftDown(long patienceMs) {
    this.patienceMs = patienceMs;
  }

  @Override
  public boolean holdsWithALyingDevice() {
    return false;
  }

  @Override
  public void stirred() {
    downSinceMs.clear();
    lookedMs = 0;
  }

  @Override
  public void after(World world) {
    long nowMs = world.schedule.nowMs();
    if (nowMs - lookedMs < LOOK_EVERY_MS) {
      return;
    }
    lookedMs = nowMs;
    ManagerStatus status = world.managerStatus();
    world
        .services()
        .forEach((sid, config) -> {
          noteSuspect(world, sid);
          ServiceRecord record = status.services().get(sid);
          if (record != null
              && config.requested() == RequestedState.STARTED
              && isDown(world, sid)
              && !isExempt(world, status, sid, record)
              && couldRun(world, status, sid, record)) {
            long downMs = nowMs - downSinceMs.computeIfAbsent(sid, same -> nowMs);
            check(
                downMs <= patienceMs,
                () ->
                    "%s could run and is down for %d s: %s".formatted(sid, downMs / 1000, record));
          } else {
            downSinceMs.remove(sid);
          }
        });
  }

  /**
   * A failed start cannot be attributed to an obstacle if its result is lost, or a stop may hang.
   */
  private void noteSuspect(World world, ServiceId sid) {
    for (SimNode node : world.nodes()) {
      if (!node.isStartable(sid) && !node.hasObstacle(sid)
          || node.cannotRelease(sid)
          || node.disturbsResults()
          || node.profile() != Profile.FAST
          || (node.runs(sid) || node.held.awaitsDisks(sid)) && node.mayLackStorage()) {
        suspect.add(sid);
      }
    }
  }

  /**
   * A guest cannot start anywhere while a host still writes to its volumes. One that is held until
   * its storage responds keeps its memory like one that runs without it: see {@link NoEndlessHold}.
   */
  private static boolean isDown(World world, ServiceId sid) {
    return world.nodes().stream()
        .noneMatch(node -> node.runs(sid) || node.cannotRelease(sid) || node.held.awaitsDisks(sid));
  }

  private boolean isExempt(World world, ManagerStatus status, ServiceId sid, ServiceRecord record) {
    boolean ordered =
        world.demands.order().rules().stream().anyMatch(rule -> rule.resources().contains(sid));
    boolean failed =
        record.state() == ServiceState.ERROR
            && (suspect.contains(sid) || world.demands.probes().containsKey(sid));
    return ordered
        || failed
        || record.state() == ServiceState.FREEZE
        || status.disarm() != null
        || world.around.proxmoxVe()
        || world.nodes().stream().anyMatch(node -> node.profile() != Profile.FAST)
        || mayRunUnprotected(world, record);
  }

  /** A guest must not be recovered from a node that could be running it without a lease. */
  private static boolean mayRunUnprotected(World world, ServiceRecord record) {
    SimNode node = world.node(record.node());
    LrmStatus lrm = node.knows().lrmStatuses().get(node.name);
    return lrm == null
        || lrm.unguarded()
        || !node.isSound() && !record.running() && !record.isMarked(ServiceRecord.GUARDED);
  }

  private static boolean couldRun(
      World world, ManagerStatus status, ServiceId sid, ServiceRecord record) {
    CompiledRules rules = Compilation.of(world.rules.rules(), status.nodes().keySet()).compiled();
    if (!rules.positive(sid).isEmpty() || !rules.negative(sid).isEmpty()) {
      return false; // where it may run depends on where the others are
    }
    return world.cluster.majority().stream()
        .anyMatch(node ->
            node.isSound()
                && node.isStartable(sid)
                && rules.allows(sid, node.name)
                && !status.maintenanceRequests().contains(node.name)
                && (node.name.equals(record.node()) || !node.refusesMigrations()));
  }
}
