package org.quorate.simulator.clusterfs.invariant;

import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.ClusterInfo;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Host;
import org.quorate.simulator.clusterfs.world.World;

/**
 * A host whose daemon keeps stalling stops costing the others rounds: once they have an epoch
 * without it, that epoch lasts, so that they can write and its guests can fail over.
 */
public final class StallingHostStaysOut extends Invariant {
  /** Stalls of this length are always noticed. */
  private static final int STALL_MS = 5_500;

  /** Wake-ups up to this length are shorter than the back-off after the second stall. */
  private static final int AWAKE_MS = 1_500;

  /** The first stall is excused, and a daemon may need another wake-up to learn of it. */
  private static final int STALLS_EXCUSED = 3;

  private record Condition(
      Optional<Engine> process, Optional<Host.Stalls> stalls, boolean healthy, int ring) {}

  /** The hosts when they were last seen to change. */
  private List<Condition> hosts = List.of();

  private long sinceMs;

  /** The epoch of the healthy hosts after the excused stalls; 0 until they have one. */
  private long epoch;

  @Override
  public void passing(World world) {
    long nowMs = world.schedule.nowMs();
    List<Condition> now = world.hosts().stream().map(host -> condition(world, host)).toList();
    if (!now.equals(hosts)) {
      hosts = now;
      sinceMs = nowMs;
      epoch = 0;
    }
    List<Condition> sick = hosts.stream().filter(host -> !host.healthy()).toList();
    if (sick.size() != 1
        || sick.getFirst().process().filter(process -> !process.gaveUp()).isEmpty()
        || hosts.stream()
            .anyMatch(host -> host.ring() != sick.getFirst().ring() || host.ring() == 0)
        || sick.getFirst().stalls().filter(stalls -> areDue(stalls, nowMs)).isEmpty()) {
      return;
    }
    int stalling = sick.getFirst().process().orElseThrow().host().id;
    ClusterInfo info = world.host(stalling == 1 ? 2 : 1).process().orElseThrow().info();
    if (epoch != 0) {
      check(
          info.durability().epoch() == epoch,
          () -> "host %d keeps stalling, and has ended epoch %d".formatted(stalling, epoch));
    } else if (!info.continuity().nodes().contains(stalling)) {
      epoch = info.durability().epoch();
    }
  }

  private boolean areDue(Host.Stalls stalls, long nowMs) {
    return stalls.stallMs >= STALL_MS
        && stalls.awakeMs <= AWAKE_MS
        && nowMs - sinceMs > STALLS_EXCUSED * 11L * (stalls.stallMs + stalls.awakeMs) / 10;
  }

  /** A ring counts as none while it is broken, or while its votes or releases are unusual. */
  private static Condition condition(World world, Host host) {
    boolean usual =
        !world.totem.isBroken(host.id)
            && !world.votes.areLowered(host.id)
            && !host.hasEarlierRelease()
            && (world.votes.configured() == world.hosts().size()
                || world.votes.witnessOf(host.id) > 0);
    return new Condition(host.process(), host.stalls(), host.isHealthy(), usual ? host.ring() : 0);
  }
}
