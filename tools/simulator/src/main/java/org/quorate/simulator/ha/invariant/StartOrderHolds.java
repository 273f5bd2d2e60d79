package org.quorate.simulator.ha.invariant;

import java.util.Map;
import java.util.TreeMap;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.order.StartOrder;
import org.quorate.ha.readiness.Probe;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.HostClock;
import org.quorate.simulator.ha.world.Lives.Life;
import org.quorate.simulator.ha.world.Profile;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * A guest is not started before its dependencies are ready, as far as they are requested to run,
 * unless it has waited for its rule's timeout. Ready means that the running, or just ended,
 * instance has responded; a power loss in between invalidates that. This holds only without foreign
 * managers.
 */
public final class StartOrderHolds extends Invariant {
  /** A readiness report is valid for this long, and a write may be delayed. */
  private static final long TELLS_WITHIN_MS = StartOrder.WORD_MAX_MS + 15_000;

  /**
   * An LRM that checks once per round misses requests that the master withdrew sooner, and guests
   * that ran for less time.
   */
  private static final long UNSEEN_MAX_MS = 20_000;

  /** Until the members know that a node lost its power. */
  private static final long LOSS_MAX_MS = 3_000;

  /**
   * The period in which a node was requested to start a guest.
   *
   * @param untilMs {@link Life#OPEN} while it lasts
   */
  private record Wanted(NodeName node, long sinceMs, long untilMs) {
    boolean is(ServiceRecord service) {
      return untilMs == Life.OPEN && node.equals(service.node());
    }

    /**
     * The wait continues if the LRM may have missed the gap, because it was short or the LRM
     * stalled.
     */
    Wanted again(SimNode there, long nowMs) {
      boolean unseen =
          node.equals(there.name)
              && (nowMs - untilMs < UNSEEN_MAX_MS || !there.writes(UNSEEN_MAX_MS));
      return new Wanted(there.name, unseen ? sinceMs : nowMs, Life.OPEN);
    }
  }

  private final Map<ServiceId, Wanted> wanted = new TreeMap<>();

  @Override
  public void managed(World world, Witnesses.Management round) {
    round
        .after()
        .services()
        .forEach((sid, service) -> {
          Wanted before = wanted.get(sid);
          long now = world.schedule.nowMs();
          boolean started = service.state() == ServiceState.STARTED;
          if (started && (before == null || !before.is(service))) {
            Wanted none = new Wanted(service.node(), now, now);
            SimNode there = world.node(service.node());
            wanted.put(sid, (before == null ? none : before).again(there, now));
          } else if (!started && before != null && before.untilMs() == Life.OPEN) {
            wanted.put(sid, new Wanted(before.node(), before.sinceMs(), now));
          }
        });
  }

  @Override
  public void started(World world, SimNode node, ServiceId guest, Witnesses.Cause cause) {
    if (cause.profile() == Profile.COMPATIBLE) {
      return;
    }
    for (OrderRule rule : world.demands.order().rules()) {
      if (rule.resources().contains(guest)) {
        for (ServiceId first : rule.after()) {
          ServiceConfig config = cause.services().get(first);
          if (config != null && config.requested() == RequestedState.STARTED) {
            check(
                isReady(world, node, first, rule.ready(), cause.atMs())
                    || hasWaited(world, node, guest, rule, cause.atMs()),
                () ->
                    "%s was started on %s before %s was ready (%s)"
                        .formatted(guest, node.name, first, rule.ready().text()));
          }
        }
      }
    }
  }

  private static boolean isReady(
      World world, SimNode node, ServiceId first, Probe probe, long atMs) {
    return world.lives.of(first).stream()
        .filter(life -> readyMs(life, probe) <= atMs)
        .filter(life -> life.endedMs() > atMs - TELLS_WITHIN_MS)
        .anyMatch(life -> !isVoid(world, node, life, atMs));
  }

  private static long readyMs(Life life, Probe probe) {
    return probe instanceof Probe.Delay(int seconds)
        ? life.beganMs() + seconds * (1000L - HostClock.DRIFT_PPM_MAX / 1000 - 1)
        : life.answeredMs();
  }

  /** Its node has lost power since, and the starting node could know that. */
  private static boolean isVoid(World world, SimNode node, Life life, long atMs) {
    long lostMs = world.node(life.node()).lostPowerMs();
    return lostMs >= life.hereSinceMs()
        && (atMs - lostMs > LOSS_MAX_MS || node.daemonSinceMs() > lostMs);
  }

  private boolean hasWaited(World world, SimNode node, ServiceId guest, OrderRule rule, long atMs) {
    Wanted since = wanted.get(guest);
    boolean asked = since != null && since.node().equals(node.name) && since.untilMs() > atMs;
    if (rule.timeoutSeconds() == 0 || since == null || !asked) {
      return false;
    }
    long beganMs = Math.max(since.sinceMs(), node.daemonSinceMs());
    for (Life life : world.lives.of(guest)) {
      boolean endedHere = life.endedMs() != Life.OPEN && life.node().equals(node.name);
      boolean seen = life.endedMs() - life.hereSinceMs() >= UNSEEN_MAX_MS;
      beganMs = endedHere && seen ? Math.max(beganMs, life.endedMs()) : beganMs;
    }
    return atMs - beganMs >= rule.timeoutSeconds() * (1000L - HostClock.DRIFT_PPM_MAX / 1000 - 1);
  }
}
