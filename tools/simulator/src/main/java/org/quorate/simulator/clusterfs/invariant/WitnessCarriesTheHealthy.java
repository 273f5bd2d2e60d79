package org.quorate.simulator.clusterfs.invariant;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.quorate.clusterfs.Durability;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Host;
import org.quorate.simulator.clusterfs.world.World;

/**
 * If daemons or disks fail in a cluster that was whole, and their hosts stay in the ring, the other
 * hosts continue with the witness's vote before a lease ends.
 */
public final class WitnessCarriesTheHealthy extends Invariant {
  /** A lock is refreshed after 3 s, and with a witness the guests are stopped after 19 s. */
  static final long ANSWER_MS = 14_000;

  /** For the daemons to read their connection to the witness, and to confirm it. */
  private static final long WHOLE_MS = 4_000;

  /** The processes that have been healthy since the cluster was whole; none if it was not. */
  private final Set<Engine> healthy = new HashSet<>();

  private int ring;
  private long wholeSinceMs = Long.MAX_VALUE;
  private long lastFaultMs;

  @Override
  public void passing(World world) {
    long now = world.schedule.nowMs();
    if (!world.hosts().stream().allMatch(host -> isUndisturbed(world, host))) {
      ring = world.host(1).ring();
      wholeSinceMs = Long.MAX_VALUE;
      healthy.clear();
    } else if (world.hosts().stream().allMatch(host -> host.isHealthy() && isInEpoch(host))) {
      wholeSinceMs = Math.min(wholeSinceMs, now);
      if (now - wholeSinceMs >= WHOLE_MS) {
        world.hosts().forEach(host -> healthy.add(host.process().orElseThrow()));
        lastFaultMs = now;
      }
    } else {
      wholeSinceMs = Long.MAX_VALUE;
    }
    if (healthy.removeIf(process -> !isHealthy(process))) {
      lastFaultMs = now;
    }
    boolean quorate = 2 * (healthy.size() + world.votes.witnessOf(1)) > world.votes.configured();
    if (quorate && now - lastFaultMs >= ANSWER_MS) {
      world
          .hosts()
          .forEach(host -> host.process().filter(healthy::contains).ifPresent(this::serves));
    }
  }

  private void serves(Engine process) {
    check(
        durability(process).writable() && process.longestWaitMs() < ANSWER_MS,
        () ->
            "host %d is healthy and has the witness's vote, but a request has waited for %d ms (%s)"
                .formatted(
                    process.host().id, process.longestWaitMs(), durability(process).because()));
  }

  private boolean isUndisturbed(World world, Host host) {
    return host.ring() == ring
        && world.votes.witnessOf(host.id) > 0
        && !world.totem.isBroken(host.id)
        && !world.votes.areLowered(host.id)
        && !host.hasEarlierRelease();
  }

  private static boolean isHealthy(Engine process) {
    return process.host().process().equals(Optional.of(process)) && process.host().isHealthy();
  }

  private static boolean isInEpoch(Host host) {
    return durability(host.process().orElseThrow()).epoch() != 0;
  }

  private static Durability durability(Engine process) {
    return process.info().durability();
  }
}
