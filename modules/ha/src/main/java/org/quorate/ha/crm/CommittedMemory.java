package org.quorate.ha.crm;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The configured memory of the guests that run or are to run on each node, at one point of a round.
 */
final class CommittedMemory {
  private final NodeMemory sizes;

  /** The node on which each counted HA guest runs or is to run. */
  private final Map<ServiceId, NodeName> places = new HashMap<>();

  private final Map<NodeName, Long> managed = new HashMap<>();
  private final Map<NodeName, Long> unmanaged = new HashMap<>();

  /** Of guests that are shutting down to make room. */
  private final Map<NodeName, Long> stopping = new HashMap<>();

  /**
   * Of waiting guests that are moving to the node in order to start there, and of running ones that
   * have yet to leave it.
   */
  private final Map<NodeName, Long> moving = new HashMap<>();

  /** The nodes of the guests for which others are down. */
  private final Set<NodeName> contested = new HashSet<>();

  CommittedMemory(ManagerRound round, Map<ServiceId, Displacement> displaced) {
    this.sizes = round.reading.placement().replicas().memory();
    sizes
        .running()
        .forEach(
            (sid, node) -> {
              if (!round.services.containsKey(sid)) {
                unmanaged.merge(node, bytes(sid), Long::sum);
              }
            });
    round.services.forEach(
        (sid, record) -> {
          Displacement entry = displaced.get(sid);
          if (entry != null && entry.down()) {
            countWaiting(sid, record, entry, round.reading.wallSeconds());
          } else if (takesMemory(sid, record, round.isWanted(sid))) {
            count(sid, Objects.requireNonNullElse(record.target(), record.node()));
            if (record.target() != null) {
              moving.merge(record.node(), bytes(sid), Long::sum);
            }
          }
        });
    displaced.values().stream()
        .filter(Displacement::down)
        .forEach(entry -> entry.roomFor().map(places::get).ifPresent(contested::add));
  }

  private boolean takesMemory(ServiceId sid, ServiceRecord record, boolean wanted) {
    boolean runs = record.node().equals(sizes.running().get(sid));
    return switch (record.state()) {
      case FENCE, RECOVERY -> false;
      case ERROR -> runs;
      case STOPPED -> wanted;
      case REQUEST_START, REQUEST_START_BALANCE, STARTED, REQUEST_STOP, MIGRATE, RELOCATE, FREEZE ->
          wanted || runs;
    };
  }

  /** A waiting guest in state started was chosen in this round, and is stopped at its end. */
  private void countWaiting(
      ServiceId sid, ServiceRecord record, Displacement entry, long nowSeconds) {
    NodeName target = record.target();
    if (record.state() == ServiceState.STARTED || entry.isAwaited(record, nowSeconds)) {
      stopping.merge(record.node(), bytes(sid), Long::sum);
    } else if (entry.isStopping(record)) {
      count(sid, record.node());
    } else if (target != null) {
      moving.merge(target, bytes(sid), Long::sum);
    }
  }

  private void count(ServiceId sid, NodeName node) {
    places.put(sid, node);
    managed.merge(node, bytes(sid), Long::sum);
  }

  long bytes(ServiceId sid) {
    return sizes.guestBytes().getOrDefault(sid, 0L);
  }

  /** Null if the guest is not counted. */
  @Nullable NodeName place(ServiceId sid) {
    return places.get(sid);
  }

  boolean isKnown(NodeName node) {
    return sizes.nodeBytes().containsKey(node);
  }

  /** What is left when the shutdowns have ended; negative if overcommitted, ample if unknown. */
  long freeBytes(NodeName node) {
    return NodeMemory.usableBytes(sizes.nodeBytes().getOrDefault(node, Long.MAX_VALUE))
        - managed.getOrDefault(node, 0L)
        - unmanaged.getOrDefault(node, 0L);
  }

  /**
   * The same for a displaced guest. Its former node may become as overcommitted as it was, or such
   * a cluster would never run all its guests again.
   */
  long freeBytes(NodeName node, Displacement entry) {
    return node.equals(entry.origin()) && !contested.contains(node)
        ? Math.max(freeBytes(node), entry.originBytes() - managed.getOrDefault(node, 0L))
        : freeBytes(node);
  }

  long stoppingBytes(NodeName node) {
    return stopping.getOrDefault(node, 0L);
  }

  long movingBytes(NodeName node) {
    return moving.getOrDefault(node, 0L);
  }
}
