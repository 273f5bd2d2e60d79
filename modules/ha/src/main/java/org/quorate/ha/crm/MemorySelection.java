package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.ha.placement.Preemption;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.scheduling.Occupancy;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Narrows the scheduler's choice for one guest by memory. Memory outranks preferences for nodes,
 * but not strict rules, the guest's partners or the health of a node.
 *
 * @param entry the guest's displacement, or the one that it would get
 */
record MemorySelection(
    ManagerRound round, CommittedMemory memory, ServiceId sid, Displacement entry) {
  /** A node that has room once these guests have ended. */
  record Room(NodeName node, List<ServiceId> shutdowns) {}

  /**
   * For a failover.
   *
   * @param usual the scheduler's choice without regard to memory
   */
  Optional<Room> room(NodeName usual) {
    Set<NodeName> nodes = alternatives(usual);
    return bestWithRoom(nodes).map(node -> new Room(node, List.of())).or(() -> preempting(nodes));
  }

  /** For a guest that fits nowhere and starts all the same. */
  NodeName leastOvercommitted(NodeName usual) {
    Set<NodeName> nodes = equallyPreferred(usual);
    nodes.removeIf(node -> !isAllowed(node));
    long most = nodes.stream().mapToLong(memory::freeBytes).max().orElse(0);
    return best(nodes, node -> isReplicated() || memory.freeBytes(node) == most).orElse(usual);
  }

  /** For a guest that leaves a node in maintenance. */
  NodeName evacuationTarget(NodeName usual) {
    return bestWithRoom(equallyPreferred(usual)).orElse(usual);
  }

  /** For a running guest whose rules prefer another node: it stays unless a better one has room. */
  NodeName failbackTarget(NodeName usual) {
    if (hasPartnerOn(usual)) {
      return usual;
    }
    Set<NodeName> nodes = new HashSet<>(online());
    nodes.removeIf(node -> !node.equals(current()) && !fitsNow(node, memory.movingBytes(node)));
    return choose(nodes, Preference.NONE).orElse(usual);
  }

  /**
   * For a running guest: a healthy node with room, from which its rules would not bring it back.
   */
  Optional<NodeName> otherNodeWithRoom() {
    Set<NodeName> avoided = avoided();
    return best(
        equallyPreferred(current()),
        node ->
            !node.equals(current())
                && !avoided.contains(node)
                && round.lrmMode(node) == LrmMode.ACTIVE
                && fitsNow(node, memory.movingBytes(node)));
  }

  /** For a guest whose start is blocked on its node. */
  Optional<NodeName> startingNodeWithRoom() {
    return bestWithRoom(round.reading.placement().eligibility().verifiedToStart(sid, current()));
  }

  /** For a guest that waits for memory; its present node comes first. */
  Optional<NodeName> restartNode() {
    Set<NodeName> roomy = new HashSet<>(online());
    roomy.removeIf(node -> !fitsNow(node, memory.movingBytes(node)));
    if (roomy.isEmpty()) {
      return Optional.empty();
    }
    Set<NodeName> avoided = avoided();
    boolean bound = online().stream().anyMatch(this::hasPartnerOn);
    roomy.removeIf(node ->
        (bound && !hasPartnerOn(node))
            || (!node.equals(current())
                && (avoided.contains(node) || round.lrmMode(node) != LrmMode.ACTIVE)));
    return best(roomy, current()::equals).or(() -> best(roomy, _ -> true));
  }

  /** A node that has stopped reporting its memory has gained no room by that. */
  boolean fitsNow(NodeName node, long reservedBytes) {
    return memory.isKnown(node)
        && neededBytes(node) + reservedBytes + memory.stoppingBytes(node)
            <= memory.freeBytes(node, entry);
  }

  /** A migration may hold its source's memory for hours, so that memory is the second choice. */
  private Optional<NodeName> bestWithRoom(Set<NodeName> nodes) {
    return best(nodes, node -> fits(node, memory.movingBytes(node)))
        .or(() -> best(nodes, node -> fits(node, 0)));
  }

  private boolean fits(NodeName node, long reservedBytes) {
    return neededBytes(node) + reservedBytes <= memory.freeBytes(node, entry);
  }

  /** Includes the partners that will follow it, except less important ones that can stay down. */
  private long neededBytes(NodeName node) {
    long bytes = memory.bytes(sid);
    for (ServiceId partner : round.rules.together(sid)) {
      ServiceRecord record = round.services.get(partner);
      NodeName place = memory.place(partner);
      boolean follows =
          record != null
              && round.isWanted(partner)
              && record.state() != ServiceState.ERROR
              && !node.equals(place)
              && !node.equals(record.target())
              && (place != null
                  || round.importance(sid).expendable()
                  || !round.importance(partner).expendable());
      bytes += follows ? memory.bytes(partner) : 0;
    }
    return bytes;
  }

  private Optional<Room> preempting(Set<NodeName> nodes) {
    Map<NodeName, Preemption> options = new HashMap<>();
    candidates()
        .forEach((node, guests) -> {
          if (nodes.contains(node) && isAllowed(node)) {
            Preemption.of(guests, neededBytes(node) - memory.freeBytes(node))
                .ifPresent(option -> options.put(node, option));
          }
        });
    if (!options.isEmpty() && !isReplicated()) { // the newest replica is worth more shutdowns
      if (options.entrySet().stream().anyMatch(this::freesEnoughNow)) {
        options.entrySet().removeIf(option -> !freesEnoughNow(option));
      }
      Preemption cheapest = Collections.min(options.values(), Preemption.CHEAPEST_FIRST);
      options.values().removeIf(option -> Preemption.CHEAPEST_FIRST.compare(option, cheapest) > 0);
    }
    return best(options.keySet(), _ -> true)
        .map(node -> new Room(node, Objects.requireNonNull(options.get(node)).guests()));
  }

  /** Whether the shutdowns suffice before the node's migrations have ended. */
  private boolean freesEnoughNow(Map.Entry<NodeName, Preemption> option) {
    NodeName node = option.getKey();
    long freed = option.getValue().guests().stream().mapToLong(memory::bytes).sum();
    return neededBytes(node) + memory.movingBytes(node) <= memory.freeBytes(node) + freed;
  }

  /** The guests that may be shut down for this one, by node; none while HA is being disarmed. */
  private Map<NodeName, List<Preemption.Candidate>> candidates() {
    Map<NodeName, List<Preemption.Candidate>> all = new HashMap<>();
    Importance own = round.importance(sid);
    round
        .priorities
        .expendable()
        .forEach(ranked -> {
          ServiceId other = ranked.getKey();
          Importance its = ranked.getValue();
          ServiceRecord record = round.services.get(other);
          if (record != null
              && its.yieldsTo(own)
              && round.disarm == null
              && round.isWanted(other)
              && record.state() == ServiceState.STARTED
              && record.command().isEmpty()
              && memory.place(other) != null
              && round.lrmMode(record.node()) == LrmMode.ACTIVE
              && !round.rules.together(sid).contains(other)) {
            all.computeIfAbsent(record.node(), _ -> new ArrayList<>())
                .add(new Preemption.Candidate(other, its.priority(), memory.bytes(other)));
          }
        });
    return all;
  }

  /**
   * The node with its partners or its own disks; else the usual node and those that are no less
   * healthy.
   */
  private Set<NodeName> alternatives(NodeName usual) {
    if (hasPartnerOn(usual)
        || (round.reading.placement().replicas().isInRecovery(sid, round.record(sid))
            && usual.equals(current()))) {
      return Set.of(usual);
    }
    Optional<NodeName> withPartner = best(online(), this::hasPartnerOn);
    if (withPartner.isPresent()) {
      return Set.of(withPartner.get());
    }
    Set<NodeName> avoided = avoided();
    Set<NodeName> nodes = new HashSet<>(online());
    nodes.removeAll(
        avoided.contains(usual)
            ? round.reading.placement().eligibility().unusable(sid, round.rules.compiled())
            : avoided);
    nodes.add(usual);
    return nodes;
  }

  private Set<NodeName> equallyPreferred(NodeName usual) {
    return round.rules.withinReplicas(sid, round.record(sid)).preferred(sid, alternatives(usual));
  }

  private boolean hasPartnerOn(NodeName node) {
    return round.rules.together(sid).stream()
        .map(round.services::get)
        .anyMatch(partner ->
            partner != null && node.equals(Occupancy.of(partner, online()).destination()));
  }

  private Set<NodeName> avoided() {
    return round.reading.placement().eligibility().avoided(sid, round.rules.compiled());
  }

  private boolean isAllowed(NodeName node) {
    return round.scheduling.chooseAmong(sid, Set.of(node), Preference.BEST_SCORE).isPresent();
  }

  private Optional<NodeName> best(Set<NodeName> nodes, Predicate<NodeName> suitable) {
    return choose(
        nodes.stream().filter(suitable).collect(Collectors.toSet()), Preference.BEST_SCORE);
  }

  /** The scheduler finds no node if negative affinity excludes the most preferred of them. */
  private Optional<NodeName> choose(Set<NodeName> nodes, Preference preference) {
    Optional<NodeName> first = round.scheduling.chooseAmong(sid, nodes, preference);
    return first.isPresent()
        ? first
        : round.scheduling.chooseAmong(
            sid, nodes.stream().filter(this::isAllowed).collect(Collectors.toSet()), preference);
  }

  boolean isReplicated() {
    return round.reading.placement().replicas().guest(sid).isPresent();
  }

  private NodeName current() {
    return round.record(sid).node();
  }

  private Set<NodeName> online() {
    return round.scheduling.usage().nodes();
  }
}
