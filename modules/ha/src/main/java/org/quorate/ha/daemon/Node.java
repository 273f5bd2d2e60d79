package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.driver.Fencer;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.locks.EditLock;
import org.quorate.ha.locks.LockStore;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watchdog.WatchdogKeeper;
import org.quorate.model.NodeName;

/** The dependencies shared by all rounds of one node. */
record Node(
    NodeName self,
    Cluster cluster,
    HaFiles files,
    ClusterLocks locks,
    EditLock edits,
    Fencer fencer,
    WatchdogKeeper watchdog,
    OwnLedger ownLedger,
    LongSupplier monotonicMs) {
  /** The round interval if no foreign manager requires a slower one. */
  private static final Duration ROUND = Duration.ofSeconds(5);

  /** The minimum delay, for when a refresh takes longer than the refresh interval. */
  private static final long SHORTEST_MS = 200;

  private static final long LONGEST_MS = 10_000;

  /**
   * Whether this node is clustered and quorate, and has closed the ledger entry of its own last
   * loss.
   */
  boolean quorate() {
    return hasQuorum() && ownLedger.closed();
  }

  /** Unlike {@link #quorate}, needs no storage, which may be behind the barrier of a held guest. */
  boolean hasQuorum() {
    return cluster.info().map(info -> info.clustered() && info.quorate()).orElse(false);
  }

  /** Whether the local tree is in sync with the cluster. */
  boolean synced() {
    return cluster.info().map(ClusterInfo::synced).orElse(false);
  }

  /** Acquires or refreshes a lock, breaking it if its holder is proven off at that moment. */
  boolean take(LockName lock, Set<NodeName> breakIfHeldBy) {
    Optional<ClusterInfo> info = cluster.info();
    if (info.isEmpty()) {
      return false;
    }
    Predicate<LockStore.Owner> provenOff =
        owner ->
            Cluster.name(info.get(), owner.nodeid())
                .filter(breakIfHeldBy::contains)
                .filter(holder -> fencer.mayBreak(holder, lock, owner.digest()))
                .isPresent();
    return locks.take(lock, info.get().nodeid(), provenOff);
  }

  int id() {
    return cluster.info().map(ClusterInfo::nodeid).orElse(0);
  }

  /**
   * Reports a refresh of the holder's lock to the watchdog, with the time at which the refresh
   * began.
   */
  void renewed(Holder holder, LockName lock) throws IOException {
    watchdog.renewed(
        holder,
        locks
            .beganMs(lock)
            .orElseThrow(() -> new IOException("the lock " + lock.directory() + " was lost")));
  }

  /** The maximum interval between rounds; {@link LeaseRounds} refresh the locks. */
  Duration period(Duration longest) {
    return watchdog.renewMs() <= ROUND.toMillis() ? ROUND : longest;
  }

  /** The time until the lock must be refreshed, counted from its last refresh. */
  Duration untilRefresh(LockName lock) {
    long nowMs = monotonicMs.getAsLong();
    long leftMs = watchdog.renewMs() - (nowMs - locks.beganMs(lock).orElse(nowMs));
    return Duration.ofMillis(Math.clamp(leftMs, SHORTEST_MS, LONGEST_MS));
  }
}
