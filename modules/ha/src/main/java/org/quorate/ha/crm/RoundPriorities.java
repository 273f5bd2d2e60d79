package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.Values;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The master's decisions when memory is short; none unless a service has a priority or is
 * expendable.
 *
 * <pre>
 * a guest fails over, and             | decision
 * a node has room                     | it starts there
 * expendable guests can make room     | they are shut down and wait for memory; then it starts
 * neither, and it is expendable       | it waits for memory
 * neither, and it is not expendable   | it starts on an overcommitted node
 * </pre>
 *
 * Only a failover shuts guests down, and a waiting guest takes only spare memory, so nothing
 * oscillates.
 */
final class RoundPriorities {
  /**
   * Keeps {@code manager_status} within its size limit; further guests are placed without regard to
   * memory.
   */
  private static final int DISPLACED_MAX = 500;

  private static final Function<Map<ServiceId, ServiceRecord>, List<ServiceId>> AWAITING_MEMORY =
      services -> {
        List<ServiceId> waiting = new ArrayList<>();
        services.forEach((sid, service) -> {
          if (service.isMarked(Displacement.AWAITS_MEMORY)) {
            waiting.add(sid);
          }
        });
        return waiting;
      };

  private final ManagerRound round;
  private final ManagerStatus before;
  private final List<ServiceId> displacedBefore;

  /** Changed by {@link #set}, and stored at the end of the round. */
  private final Map<ServiceId, Displacement> displaced;

  /** The guests to shut down at the end of the round; a later placement may still spare them. */
  private final Set<ServiceId> chosen = new TreeSet<>();

  /** The guests that an administrator has started in this round. */
  private final Set<ServiceId> forced = new HashSet<>();

  /** The memory of each node's HA guests before this round; filled on demand. */
  private final Map<NodeName, Long> formerBytes = new HashMap<>();

  /** Set by {@link #begin}. */
  private boolean used;

  /** Set by {@link #begin}. */
  private List<Map.Entry<ServiceId, Importance>> expendable = List.of();

  /** Null until it is needed. */
  private @Nullable CommittedMemory committed;

  /** True from each change until {@link #committed} is needed again. */
  private boolean outdated;

  RoundPriorities(ManagerRound round, ManagerStatus before) {
    this.round = round;
    this.before = before;
    this.displaced = Displacement.of(before);
    this.displacedBefore = List.copyOf(displaced.keySet());
  }

  /** Drops the entries that no longer apply. Call when the services are known. */
  void begin() {
    used = Importance.isUsed(round.configs);
    expendable =
        Importance.ranked(round.configs).stream()
            .filter(one -> one.getValue().expendable())
            .toList();
    for (ServiceId sid : List.copyOf(displaced.keySet())) {
      if (!applies(sid, entry(sid))) {
        set(sid, null);
      }
    }
  }

  private boolean applies(ServiceId sid, Displacement entry) {
    ServiceRecord record = round.services.get(sid);
    if (record == null || !used) {
      return false;
    }
    if (!entry.down()) {
      return round.isWanted(sid);
    }
    boolean startedByHand =
        before.leavesAlone()
            && round.reading.placement().replicas().memory().running().containsKey(sid);
    return entry.isStopping(record)
        || (entry.keepsDown(record)
            && round.isWanted(sid)
            && round.importance(sid).expendable()
            && !startedByHand);
  }

  /** The most important first, and otherwise in the given order. */
  List<ServiceId> ordered(Collection<ServiceId> services) {
    return used
        ? services.stream().sorted(Importance.order(round.configs)).toList()
        : List.copyOf(services);
  }

  List<Map.Entry<ServiceId, Importance>> expendable() {
    return expendable;
  }

  /**
   * The guests that are displaced now, or were before this round; the set belongs to the caller.
   */
  Set<ServiceId> everDisplaced() {
    Set<ServiceId> all = new HashSet<>(displaced.keySet());
    all.addAll(displacedBefore);
    return all;
  }

  boolean keepsDown(ServiceId sid) {
    Displacement entry = displaced.get(sid);
    return entry != null && entry.down();
  }

  /** Whether the guest is to be shut down at the end of this round. */
  boolean isChosen(ServiceId sid) {
    return chosen.contains(sid);
  }

  /** An administrator's start overrides the lack of memory. */
  void startByCommand(ServiceId sid) {
    if (keepsDown(sid)) {
      forced.add(sid);
      set(sid, null);
      round.report(HaEvent.of("memory_wait_overridden", "service", sid));
    }
  }

  /**
   * Places a guest in recovery. Afterwards, {@link #keepsDown} says whether it waits for memory.
   *
   * @param usual the scheduler's choice without regard to memory
   * @return empty if it stays in recovery: a guest that does not start must not lose data by
   *     changing to a replica
   */
  Optional<NodeName> recoveryNode(ServiceId sid, NodeName usual) {
    if (!used || !round.isWanted(sid) || (displaced.size() >= DISPLACED_MAX && !keepsDown(sid))) {
      return Optional.of(usual);
    }
    Displacement entry = keepsDown(sid) ? entry(sid) : displace(sid, Optional.empty());
    MemorySelection selection = selection(sid, entry);
    Optional<MemorySelection.Room> room = selection.room(usual);
    if (room.isPresent()) {
      for (ServiceId other : room.get().shutdowns()) {
        chosen.add(other);
        set(other, displace(other, Optional.of(sid)));
      }
      started(sid, room.get().node().equals(usual) ? null : entry);
      return Optional.of(room.get().node());
    }
    if (!round.importance(sid).expendable() || forced.contains(sid)) {
      NodeName node = selection.leastOvercommitted(usual);
      started(sid, node.equals(usual) ? null : entry);
      round.report(HaEvent.of("memory_overcommitted", "service", sid, "at", node));
      return Optional.of(node);
    }
    if (!keepsDown(sid)) {
      set(sid, entry);
      round.report(HaEvent.of("memory_wait", "service", sid));
    }
    // Disarming waits for every recovery.
    boolean stays =
        selection.isReplicated() && !usual.equals(round.record(sid).node()) && round.disarm == null;
    return stays ? Optional.empty() : Optional.of(usual);
  }

  /** Call when a recovered guest has its new record. */
  void recovered(ServiceId sid) {
    ServiceRecord record = round.record(sid);
    if (!used || record.state() != ServiceState.STARTED) {
      return;
    }
    NodeName node = record.node();
    // A large guest that was chosen now may also free enough for an earlier placement.
    for (ServiceId other : ordered(chosen)) {
      if (round.record(other).node().equals(node)
          && memory().bytes(other) <= memory().freeBytes(node)) {
        chosen.remove(other);
        set(other, Displacement.of(before, other).map(Displacement::started).orElse(null));
      }
    }
    if (memory().stoppingBytes(node) > 0) {
      round.put(sid, record.marked(Displacement.AWAITS_MEMORY));
    }
  }

  /** The node for a started guest, given the scheduler's choice without regard to memory. */
  NodeName nodeOfStarted(ServiceId sid, NodeName usual) {
    if (!used) {
      return usual;
    }
    NodeName current = round.record(sid).node();
    if (!round.isOnline(current)) {
      return selection(sid, displace(sid, Optional.empty())).evacuationTarget(usual);
    }
    if (!usual.equals(current)
        && round.reading.placement().starts().awaited(sid, current).isPresent()) {
      return selection(sid, displace(sid, Optional.empty()))
          .startingNodeWithRoom()
          .orElse(round.importance(sid).expendable() ? current : usual);
    }
    Displacement entry = displaced.get(sid);
    if (entry == null || round.reading.placement().starts().awaited(sid, current).isPresent()) {
      return usual;
    }
    if (usual.equals(current)) {
      // Its preferred node may only be avoided for now, and still be full.
      if (round.reading.placement().eligibility().avoided(sid, round.rules.compiled()).isEmpty()) {
        set(sid, null);
      }
      return usual;
    }
    return selection(sid, entry).failbackTarget(usual);
  }

  /** Ends the wait of a guest that has moved to this node, if the room is still there. */
  void arrived(ServiceId sid, @Nullable NodeName node) {
    if (keepsDown(sid)
        && node != null
        && round.isOnline(node)
        && selection(sid, entry(sid)).fitsNow(node, 0)) {
      endWait(sid, node);
    }
  }

  /** Call after the failovers of the round. */
  void shutDownChosen() {
    for (ServiceId sid : chosen) {
      round.report(
          HaEvent.of("preemption", "service", sid, "for", entry(sid).roomFor().orElseThrow()));
      round.change(
          sid,
          ServiceState.REQUEST_STOP,
          null,
          null,
          Integer.toString(Displacement.SHUTDOWN_SECONDS));
    }
    releaseStarts();
  }

  /** Call after all other placements of the round, so that they get memory first. */
  void restartWaiting() {
    List<ServiceId> waiting =
        ordered(displaced.keySet()).stream().filter(this::mayRestart).toList();
    waiting.forEach(sid -> entry(sid).roomFor().ifPresent(other -> returnRoom(sid, other)));
    for (ServiceId sid : waiting) {
      selection(sid, entry(sid)).restartNode().ifPresent(node -> restart(sid, node));
    }
  }

  /**
   * Migrates the VM that took a guest's room, if only that lets the guest start: one with local
   * disks would otherwise stay down after the failed node is back.
   */
  private void returnRoom(ServiceId sid, ServiceId other) {
    NodeName node = entry(sid).origin();
    MemorySelection own = selection(sid, entry(sid));
    if (round.record(sid).node().equals(node)
        && mayMigrate(other, node)
        && own.fitsNow(node, -memory().bytes(other))
        && !own.fitsNow(node, 0)
        && own.restartNode().isEmpty()) {
      selection(other, displace(other, Optional.empty()))
          .otherNodeWithRoom()
          .ifPresent(target -> {
            round.report(HaEvent.of("memory_returned", "service", other, "to", target, "for", sid));
            round.change(other, ServiceState.MIGRATE, node, target, null);
          });
    }
  }

  /** Whether the guest can leave the node alone and without downtime. */
  private boolean mayMigrate(ServiceId sid, NodeName from) {
    ServiceRecord record = round.services.get(sid);
    ServiceConfig config = round.configs.get(sid);
    return record != null
        && config != null
        && config.failback()
        && GuestType.VM.matches(sid)
        && record.state() == ServiceState.STARTED
        && record.running()
        && record.node().equals(from)
        && record.command().isEmpty()
        && round.rules.together(sid).isEmpty()
        && round.isByQuorate(from); // only then is a failed migration not repeated at once
  }

  /** Lets guests start as the memory becomes free, the most important first. */
  private void releaseStarts() {
    List<ServiceId> waiting = Values.derived(round.services, AWAITING_MEMORY);
    Map<NodeName, Long> laterBytes = new HashMap<>();
    for (ServiceId sid : ordered(waiting).reversed()) {
      NodeName node = round.record(sid).node();
      long stopping = memory().stoppingBytes(node);
      if (stopping == 0
          || stopping - laterBytes.getOrDefault(node, 0L) <= memory().freeBytes(node)) {
        round.put(sid, round.record(sid).unmarked(Displacement.AWAITS_MEMORY));
      }
      laterBytes.merge(node, memory().bytes(sid), Long::sum);
    }
  }

  private boolean mayRestart(ServiceId sid) {
    ServiceRecord record = round.record(sid);
    return keepsDown(sid)
        && round.disarm == null
        && round.isWanted(sid)
        && record.state() == ServiceState.STOPPED
        && record.command().isEmpty()
        && round.isOperational(record.node())
        && round.isMember(record.node());
  }

  private void restart(ServiceId sid, NodeName node) {
    NodeName current = round.record(sid).node();
    if (node.equals(current)) {
      endWait(sid, node);
      // Both steps at once, because balancing the start would ignore memory.
      round.change(sid, ServiceState.REQUEST_START, node, null, null);
      round.change(sid, ServiceState.STARTED, node, null, null);
    } else {
      round.change(sid, ServiceState.RELOCATE, current, node, null);
    }
  }

  private void endWait(ServiceId sid, NodeName node) {
    started(sid, entry(sid));
    round.report(HaEvent.of("memory_available", "service", sid, "at", node));
  }

  /** The entry stays if the guest might otherwise fail back to a node without room. */
  private void started(ServiceId sid, @Nullable Displacement entry) {
    boolean drawn =
        round.rules.compiled().mentions(sid) || round.record(sid).maintenanceNode() != null;
    set(sid, drawn && entry != null ? entry.started() : null);
  }

  private Displacement displace(ServiceId sid, Optional<ServiceId> roomFor) {
    NodeName node = round.record(sid).node();
    return new Displacement(
        true,
        node,
        formerBytes.computeIfAbsent(node, this::formerBytes),
        roomFor,
        round.reading.wallSeconds());
  }

  private long formerBytes(NodeName node) {
    long omitted =
        round.reading.placement().replicas().memory().omittedBytes().getOrDefault(node, 0L);
    return omitted
        + before.servicesOn(node).stream()
            .filter(service -> service.getValue().isActive())
            .map(Map.Entry::getKey)
            .filter(sid -> round.isWanted(sid) && Displacement.waiting(before, sid).isEmpty())
            .mapToLong(memory()::bytes)
            .sum();
  }

  private Displacement entry(ServiceId sid) {
    return Objects.requireNonNull(displaced.get(sid), "the guest must be displaced");
  }

  private void set(ServiceId sid, @Nullable Displacement entry) {
    displaced.compute(sid, (_, _) -> entry);
    touched(sid);
    changed();
  }

  /** Called when a service has changed its state or node. */
  void changed() {
    outdated = true;
  }

  /** Called for every change of a service's record or requested state. */
  void touched(ServiceId sid) {
    if (committed != null) {
      committed.touched(sid);
    }
  }

  private CommittedMemory memory() {
    if (committed == null) {
      committed = new CommittedMemory(round, displaced);
    } else if (outdated) {
      committed.recount();
    }
    outdated = false;
    return committed;
  }

  private MemorySelection selection(ServiceId sid, Displacement entry) {
    return new MemorySelection(round, memory(), sid, entry);
  }

  /** Updates this class's field of the status; an empty one is left out. */
  void store(Map<String, Object> extra) {
    if (displaced.isEmpty()) {
      extra.remove(Displacement.FIELD);
    } else {
      extra.put(Displacement.FIELD, Displacement.field(displaced));
    }
  }
}
