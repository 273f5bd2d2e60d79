package org.quorate.ha.round;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Tracks the guests that one node cannot start. A guest is checked before each start. A blocked
 * guest is rechecked until the obstacle is gone, even after it has migrated, so that it does not
 * fail back too early. Guests that wait on other nodes are checked too, so that the master learns
 * where they could run. Thread-safe.
 */
public final class StartWatch {
  private final NodeName self;
  private final Map<ServiceId, Message> obstacles = new TreeMap<>();

  /** Guests that had no obstacle at their last check; kept while they wait elsewhere. */
  private final Set<ServiceId> clear = new TreeSet<>();

  public StartWatch(NodeName self) {
    this.self = self;
  }

  /**
   * A check has ended.
   *
   * @param obstacle empty = none was found
   * @return whether the guest had another obstacle before, or none
   */
  public synchronized boolean checked(ServiceId sid, Optional<Message> obstacle) {
    if (obstacle.isEmpty()) {
      clear.add(sid);
      return obstacles.remove(sid) != null;
    }
    clear.remove(sid);
    return !obstacle.get().equals(obstacles.put(sid, obstacle.get()));
  }

  /**
   * Records an inconclusive check: a local start is attempted, but this node does not offer to
   * start another node's guest.
   */
  public synchronized void unknown(ServiceId sid) {
    obstacles.remove(sid);
    clear.remove(sid);
  }

  /** Guests whose start is not attempted. */
  public synchronized Set<ServiceId> blocked() {
    return Set.copyOf(obstacles.keySet());
  }

  /**
   * The guests to check now; all others are forgotten.
   *
   * @param running on this node
   * @param reports of the nodes that are up
   */
  public synchronized Set<ServiceId> due(
      ManagerStatus status, Set<ServiceId> running, Map<NodeName, StartReport> reports) {
    obstacles
        .keySet()
        .removeIf(sid -> running.contains(sid) || !isToRun(status.services().get(sid)));
    Set<ServiceId> due = new TreeSet<>();
    reports.forEach((node, report) -> {
      if (!node.equals(self)) {
        report.waiting().stream().filter(sid -> isToStartOn(status, sid, node)).forEach(due::add);
      }
    });
    clear.retainAll(due);
    due.addAll(obstacles.keySet());
    return due;
  }

  /** The report to publish to the other nodes. */
  public synchronized StartReport report(LrmMemory lrm, Map<NodeName, StartReport> reports) {
    ManagerStatus status = lrm.seen();
    Set<ServiceId> waiting = new TreeSet<>(obstacles.keySet());
    waiting.removeIf(sid -> !isToStartOn(status, sid, self));
    boolean withoutLock =
        lrm.state() == LrmState.LOST_AGENT_LOCK
            || lrm.state() == LrmState.WAIT_FOR_AGENT_LOCK
                && status.active(self) > 0
                && status.disarm() == null;
    Set<ServiceId> ready = new TreeSet<>(withoutLock ? Set.of() : clear);
    ready.removeIf(
        sid -> reports.values().stream().noneMatch(other -> other.waiting().contains(sid)));
    return new StartReport(obstacles, waiting, ready, withoutLock);
  }

  private static boolean isToStartOn(ManagerStatus status, ServiceId sid, NodeName node) {
    ServiceRecord record = status.services().get(sid);
    return record != null && record.state() == ServiceState.STARTED && record.node().equals(node);
  }

  private static boolean isToRun(@Nullable ServiceRecord record) {
    return record != null && record.isActive();
  }
}
