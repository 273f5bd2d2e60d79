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
  /** What a guest adds to one of the sums. */
  private record Share(Map<NodeName, Long> sums, NodeName node) {}

  private final ManagerRound round;
  private final Map<ServiceId, Displacement> displaced;
  private final NodeMemory sizes;

  /** The shares in {@link #stopping} and {@link #moving}; a guest has at most one. */
  private final Map<ServiceId, Share> shares = new HashMap<>();

  /** The services that {@link #recount} has yet to count again. */
  private final Set<ServiceId> touched = new HashSet<>();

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
    this.round = round;
    this.displaced = displaced;
    this.sizes = round.reading.placement().replicas().memory();
    sizes
        .running()
        .forEach((sid, node) -> {
          if (!round.services.containsKey(sid)) {
            unmanaged.merge(node, bytes(sid), Long::sum);
          }
        });
    managed.putAll(sizes.omittedBytes());
    round.services.forEach(this::add);
    findContested();
  }

  void touched(ServiceId sid) {
    touched.add(sid);
  }

  /**
   * Advances to the round's current point. Counting all guests for each recovered one is quadratic.
   */
  void recount() {
    for (ServiceId sid : touched) {
      subtract(sid);
      ServiceRecord record = round.services.get(sid);
      if (record != null) {
        add(sid, record);
      }
    }
    touched.clear();
    findContested();
    assert agreesWith(new CommittedMemory(round, displaced)) : "a change was not counted";
  }

  private boolean agreesWith(CommittedMemory other) {
    return places.equals(other.places)
        && round.nodes.keySet().stream()
            .allMatch(node ->
                freeBytes(node) == other.freeBytes(node)
                    && stoppingBytes(node) == other.stoppingBytes(node)
                    && movingBytes(node) == other.movingBytes(node));
  }

  private void subtract(ServiceId sid) {
    NodeName place = places.remove(sid);
    if (place != null) {
      managed.merge(place, -bytes(sid), Long::sum);
    }
    Share share = shares.remove(sid);
    if (share != null) {
      share.sums().merge(share.node(), -bytes(sid), Long::sum);
    }
  }

  private void share(ServiceId sid, Map<NodeName, Long> sums, NodeName node) {
    shares.put(sid, new Share(sums, node));
    sums.merge(node, bytes(sid), Long::sum);
  }

  private void add(ServiceId sid, ServiceRecord record) {
    Displacement entry = displaced.get(sid);
    if (entry != null && entry.down()) {
      countWaiting(sid, record, entry, round.reading.wallSeconds());
    } else if (takesMemory(sid, record, round.isWanted(sid))) {
      count(sid, Objects.requireNonNullElse(record.target(), record.node()));
      if (record.target() != null) {
        share(sid, moving, record.node());
      }
    }
  }

  private void findContested() {
    contested.clear();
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
      share(sid, stopping, record.node());
    } else if (entry.isStopping(record)) {
      count(sid, record.node());
    } else if (target != null) {
      share(sid, moving, target);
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
