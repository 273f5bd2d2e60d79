package org.quorate.ha.daemon;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.NodeName;

/**
 * Pre-starts fence agents for a node whose links are all down: Corosync marks links down well
 * before it drops a member. Only the node that would fence first does this: the master, or every
 * node if the unreachable node is the master.
 */
final class FenceReadiness implements Rounds.Round {
  private static final Duration LOOK = Duration.ofMillis(500);
  private static final Duration NOBODY_TO_FENCE = Duration.ofSeconds(10);

  /**
   * Longer than the time from link failure to the last read-back; after this the agents are no
   * longer kept waiting.
   */
  private static final long READY_MS = 30_000;

  private final NodeName self;
  private final Supplier<Optional<ClusterInfo>> cluster;
  private final Supplier<@Nullable NodeName> master;
  private final IntFunction<LinkReachability> links;
  private final LongSupplier monotonicMs;
  private final Consumer<Set<NodeName>> expect;

  /** Since when all links to each node have been down; an entry is removed when a link comes up. */
  private final Map<NodeName, Long> silentSinceMs = new HashMap<>();

  /** Whether {@link #expect} may still be prepared for a node. */
  private boolean expecting;

  /**
   * @param master the HA master; null while there is none
   * @param links whether a link to the node with that id is up
   * @param expect receives the nodes that may have to be fenced soon
   */
  FenceReadiness(
      NodeName self,
      Supplier<Optional<ClusterInfo>> cluster,
      Supplier<@Nullable NodeName> master,
      IntFunction<LinkReachability> links,
      LongSupplier monotonicMs,
      Consumer<Set<NodeName>> expect) {
    this.self = self;
    this.cluster = cluster;
    this.master = master;
    this.links = links;
    this.monotonicMs = monotonicMs;
    this.expect = expect;
  }

  @Override
  public Duration run() {
    Optional<ClusterInfo> info = cluster.get().filter(ClusterInfo::clustered);
    NodeName first = master.get();
    if (info.isEmpty() || first == null) {
      report(Set.of());
      return info.isEmpty() ? NOBODY_TO_FENCE : LOOK; // a master will be known shortly
    }

    Set<NodeName> expected = new HashSet<>();
    for (ClusterNode other : info.get().nodes()) {
      boolean fencesFirst = first.equals(self) || first.equals(other.name());
      if (!fencesFirst || other.name().equals(self)) {
        continue;
      }
      if (other.member() && links.apply(other.nodeid()) != LinkReachability.NONE) {
        silentSinceMs.remove(other.name());
      } else if (other.member()) {
        silentSinceMs.putIfAbsent(other.name(), monotonicMs.getAsLong());
      }
      Long since = silentSinceMs.get(other.name());
      if (since != null && monotonicMs.getAsLong() - since < READY_MS) {
        expected.add(other.name());
      }
    }
    report(expected);
    return LOOK;
  }

  private void report(Set<NodeName> expected) {
    expecting |= !expected.isEmpty();
    if (expecting) {
      expect.accept(expected);
      expecting = !expected.isEmpty();
    }
  }
}
