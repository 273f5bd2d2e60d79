package org.quorate.simulator.clusterfs.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.clusterfs.Durability;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Host;
import org.quorate.simulator.clusterfs.world.World;

/**
 * A daemon whose stalls are over stays out for a bounded time, and only while other hosts can make
 * changes without it.
 */
public final class BackOffEnds extends Invariant {
  /** The longest back-off, and the time to learn of an exclusion. */
  private static final long BACK_OFF_MS = 12_000;

  /** Four heartbeats show that another member has stalled; one more may be on its way. */
  private static final long NOTICED_MS = 6_000;

  /** Since when each host that runs has stayed out. */
  private final Map<Integer, Long> outSinceMs = new HashMap<>();

  /** Since when the others have needed it. */
  private final Map<Integer, Long> neededSinceMs = new HashMap<>();

  @Override
  public void passing(World world) {
    long now = world.schedule.nowMs();
    for (Host host : world.hosts()) {
      if (!host.runsSteadily() || !durability(host).equals(Durability.KEEPS_STALLING)) {
        outSinceMs.remove(host.id);
        neededSinceMs.remove(host.id);
        continue;
      }
      long outMs = now - outSinceMs.computeIfAbsent(host.id, _ -> now);
      if (!isNeeded(world, host)) {
        neededSinceMs.remove(host.id);
      }
      long neededMs = now - neededSinceMs.computeIfAbsent(host.id, _ -> now);
      check(
          outMs < BACK_OFF_MS && neededMs < NOTICED_MS,
          () ->
              "host %d has stayed out for %d ms without a stall, and has been needed for %d ms"
                  .formatted(host.id, outMs, neededMs));
    }
  }

  /** A broken ring tells nobody anything. */
  private static boolean isNeeded(World world, Host absent) {
    long working =
        world.hosts().stream()
            .filter(host -> host.ring() == absent.ring() && host.runsUnhindered())
            .filter(host -> durability(host).writable())
            .count();
    return !world.totem.isBroken(absent.id)
        && !world.votes.areLowered(absent.id)
        && 2 * (working + world.votes.castOn(absent.id)) <= world.votes.configured();
  }

  private static Durability durability(Host host) {
    return host.process().map(Engine::info).orElseThrow().durability();
  }
}
