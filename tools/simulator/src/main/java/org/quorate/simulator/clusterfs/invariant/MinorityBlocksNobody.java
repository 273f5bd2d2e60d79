package org.quorate.simulator.clusterfs.invariant;

import java.util.List;
import java.util.Optional;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Host;
import org.quorate.simulator.clusterfs.world.World;

/**
 * While a ring has a majority of healthy hosts, its requests are answered before a lease ends,
 * whatever stalls on the other hosts. That includes the requests of a host whose own disk is slow.
 */
public final class MinorityBlocksNobody extends Invariant {
  /** A lock is refreshed after 3 s, and the guests are stopped after 11 s. */
  static final long ANSWER_MS = 8_000;

  private record Condition(Optional<Engine> process, boolean runs, boolean healthy, int ring) {
    static Condition of(Host host) {
      boolean runs = host.runsSteadily() && !host.process().orElseThrow().gaveUp();
      return new Condition(host.process(), runs, runs && host.disk().isHealthy(), host.ring());
    }
  }

  /** The hosts when they were last seen to change. */
  private List<Condition> hosts = List.of();

  private long sinceMs;

  @Override
  public void passing(World world) {
    List<Condition> now = world.hosts().stream().map(Condition::of).toList();
    if (!now.equals(hosts) || world.hosts().stream().anyMatch(Host::hasEarlierRelease)) {
      hosts = now;
      sinceMs = world.schedule.nowMs();
    }
    if (world.schedule.nowMs() - sinceMs < ANSWER_MS) {
      return;
    }
    for (Condition host : hosts) {
      long healthy =
          hosts.stream().filter(one -> one.healthy() && one.ring() == host.ring()).count();
      if (host.runs() && host.ring() != 0 && 2 * healthy > world.votes.configured()) {
        Engine process = host.process().orElseThrow();
        check(
            process.longestWaitMs() < ANSWER_MS,
            () ->
                "a request on host %d has waited for %d ms, although a majority is healthy"
                    .formatted(process.host().id, process.longestWaitMs()));
      }
    }
  }
}
