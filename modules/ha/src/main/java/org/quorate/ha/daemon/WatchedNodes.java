package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.round.NodeWatch;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link NodeWatch} alongside the CRM's rounds, and breaks the locks that have lapsed. */
final class WatchedNodes implements Rounds.Round {
  /** A lapse is detected within twice this interval. */
  private static final Duration PERIOD = Duration.ofSeconds(2);

  /** What the CRM last read or wrote. */
  private record Statuses(ManagerStatus manager, Map<NodeName, LrmStatus> lrms) {}

  private static final Logger LOG = LoggerFactory.getLogger("crm");

  /** The cluster state that must not change while an unchanged lock is being timed. */
  private record View(boolean quorate, boolean synced, List<NodeReading> nodes) {}

  private final Node node;
  private final BooleanSupplier leasesCount;
  private final Runnable wakeCrm;
  private final NodeWatch watch = new NodeWatch();
  private final LogOnce once = new LogOnce(LOG);

  /** Null before the CRM's first reading. */
  private volatile @Nullable Statuses statuses;

  /** The result of the last observation; null if there was none or it failed. */
  private volatile @Nullable PresenceHistory attendance;

  /** The last reported view; empty while the cluster file system is unavailable. */
  private Optional<View> last = Optional.empty();

  /** Counts the changes of {@link #last}. */
  private long views;

  WatchedNodes(Node node, BooleanSupplier leasesCount, Runnable wakeCrm) {
    this.wakeCrm = wakeCrm;
    this.node = node;
    this.leasesCount = leasesCount;
  }

  /**
   * Call on every cluster change, so that a change that is reverted before the next round counts
   * too.
   */
  synchronized long view() {
    Optional<View> now =
        node.cluster()
            .info()
            .map(info -> new View(info.quorate(), info.synced(), Cluster.nodes(info)));
    if (!now.equals(last)) {
      last = now;
      views++;
    }
    return views;
  }

  void read(ManagerStatus status, Map<NodeName, LrmStatus> lrms) {
    statuses = new Statuses(status, Map.copyOf(lrms));
  }

  void written(ManagerStatus status) {
    Statuses before = statuses;
    statuses = new Statuses(status, before == null ? Map.of() : before.lrms());
  }

  /** Without an observation, assumes that nothing has changed since that status was written. */
  PresenceHistory attendance(ManagerStatus status) {
    PresenceHistory observed = attendance;
    return observed == null ? new PresenceHistory(Map.of(), status.unresponsive()) : observed;
  }

  @Override
  public Duration run() {
    PresenceHistory before = attendance;
    try {
      PresenceHistory now = observe();
      attendance = now;
      if (now != null
          && !now.unresponsive().equals(before == null ? Set.of() : before.unresponsive())) {
        wakeCrm.run();
      }
      once.over("locks");
    } catch (IOException | InvalidInput unknown) {
      attendance = null;
      once.warn(
          "locks",
          "cannot monitor the HA locks of the other nodes: " + ErrorText.describe(unknown));
    }
    return PERIOD;
  }

  private @Nullable PresenceHistory observe() throws IOException {
    long view = view();
    ClusterInfo info =
        node.cluster().info().filter(now -> now.clustered() && now.quorate()).orElse(null);
    Statuses known = statuses;
    if (info == null) {
      watch.interrupt();
    }
    if (info == null || known == null || !info.synced()) {
      return null;
    }
    ManagerStatus status = known.manager();
    OptionalLong currentMs =
        Stream.of(LockName.MANAGER, LockName.agent(node.self()))
            .flatMapToLong(own -> node.locks().beganMs(own).stream())
            .max();
    boolean idle = status.services().isEmpty() && status.unresponsive().isEmpty();
    Map<LockName, NodeWatch.HeldLock> locks = idle || info.foreign() ? Map.of() : locks(info);
    NodeWatch.Verdict verdict =
        watch.observe(
            new NodeWatch.Reading(
                node.monotonicMs().getAsLong(),
                currentMs,
                view,
                node.self(),
                Cluster.nodes(info),
                status,
                known.lrms(),
                locks,
                leasesCount.getAsBoolean()));
    for (NodeWatch.Lapsed lapsed : verdict.lapsed()) {
      breakLock(lapsed, view);
    }
    return verdict.attendance();
  }

  private Map<LockName, NodeWatch.HeldLock> locks(ClusterInfo info) throws IOException {
    List<LockName> names = new ArrayList<>(List.of(LockName.MANAGER));
    info.nodes().forEach(one -> names.add(LockName.agent(one.name())));
    Map<LockName, NodeWatch.HeldLock> held = new HashMap<>();
    for (LockName lock : names) {
      node.locks()
          .owner(lock)
          .ifPresent(owner ->
              Cluster.name(info, owner.nodeid())
                  .ifPresent(
                      holder -> held.put(lock, new NodeWatch.HeldLock(holder, owner.digest()))));
    }
    return held;
  }

  /**
   * Catches up first: the holder may have published a longer lease in a change that this node has
   * not applied yet.
   */
  private void breakLock(NodeWatch.Lapsed lapsed, long view) throws IOException {
    NodeName holder = lapsed.held().holder();
    node.locks().catchUp(lapsed.lock(), lapsed.held().digest());
    OptionalLong promise =
        node.files().lrmStatus(holder).map(LrmStatus::promise).orElse(OptionalLong.empty());
    if (promise.equals(OptionalLong.of(lapsed.promiseMs()))
        && view() == view
        && node.locks().breakUnchanged(lapsed.lock(), lapsed.held().digest())) {
      LOG.warn(
          "the lease of {} has expired: breaking its lock {}", holder, lapsed.lock().directory());
    }
  }
}
