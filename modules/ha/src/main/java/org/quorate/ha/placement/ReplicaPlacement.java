package org.quorate.ha.placement;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.replication.ReplicaState;

/**
 * Where guests with replicated local disks may be placed. In recovery a guest goes to its own node
 * or to a replica that can start it, the newest first; in every other state it stays or migrates to
 * a node that has a replica.
 *
 * @param guests those that have a replication job and need a replica, whether or not they have one
 * @param nowSeconds wall time, for the age of replicas whose guest's node does not publish its own
 */
public record ReplicaPlacement(
    Map<ServiceId, ReplicatedGuest> guests, long nowSeconds, NodeMemory memory) {
  /** Every service can go everywhere. */
  public static final ReplicaPlacement NONE = new ReplicaPlacement(Map.of(), 0, NodeMemory.UNKNOWN);

  public ReplicaPlacement {
    guests = Map.copyOf(guests);
  }

  /** Empty if replicas do not restrict the service. */
  public Optional<ReplicatedGuest> guest(ServiceId sid) {
    return Optional.ofNullable(guests.get(sid));
  }

  /** Whether the service is a replicated guest that waits to be recovered. */
  public boolean isInRecovery(ServiceId sid, ServiceRecord record) {
    return record.state() == ServiceState.RECOVERY && guests.containsKey(sid);
  }

  /** Why the service cannot go to the node in its present state; the node is the subject. */
  public Optional<Message> refusal(ServiceId sid, ServiceRecord record, NodeName node) {
    ReplicatedGuest guest = guests.get(sid);
    if (guest == null || node.equals(record.node())) {
      return Optional.empty();
    }
    if (!guest.owner().equals(record.node())) {
      // The configuration moves before or after the record does; a later round sees both.
      return Optional.of(
          Message.of(
              "placement.configuration-elsewhere",
              "is not eligible while the guest's configuration is on {node}",
              guest.owner()));
    }
    return record.state() == ServiceState.RECOVERY
        ? guest.failoverRefusal(node, nowSeconds)
        : guest.migrationRefusal(node);
  }

  /** Why a migration or relocation to the node is known to fail, with the remedy. */
  public Optional<Message> migrationError(ServiceId sid, NodeName target) {
    return guest(sid)
        .filter(guest -> !guest.owner().equals(target))
        .flatMap(guest -> guest.migrationError(target));
  }

  /**
   * The rules, narrowed to the nodes that these services can go to.
   *
   * @param services those that the rules are asked about
   */
  public CompiledRules within(CompiledRules rules, Map<ServiceId, ServiceRecord> services) {
    if (guests.isEmpty()) {
      return rules;
    }
    Map<ServiceId, Set<NodeName>> places = new HashMap<>();
    services.forEach((sid, record) -> {
      ReplicatedGuest guest = guests.get(sid);
      if (guest != null) {
        Set<NodeName> nodes = new HashSet<>(guest.replicas().replicas().keySet());
        nodes.removeIf(node -> refusal(sid, record, node).isPresent());
        nodes.add(record.node());
        places.put(sid, nodes);
      }
    });
    return places.isEmpty() ? rules : rules.within(places);
  }

  /** The candidates that have enough memory; all of them if none has, for a start may succeed. */
  SortedSet<NodeName> fitting(
      ServiceId sid, SortedSet<NodeName> candidates, Map<ServiceId, ServiceRecord> services) {
    if (candidates.size() < 2) {
      return candidates;
    }
    SortedSet<NodeName> fitting = new TreeSet<>(candidates);
    fitting.removeIf(node -> memory.shortage(sid, node, services).isPresent());
    return fitting.isEmpty() ? candidates : fitting;
  }

  /** The candidates whose replica is the newest among them. */
  SortedSet<NodeName> newest(ServiceId sid, SortedSet<NodeName> candidates) {
    SortedSet<NodeName> newest = new TreeSet<>(candidates);
    newest.removeIf(
        node -> newerThan(sid, node).stream().anyMatch(newer -> candidates.contains(newer.node())));
    return newest;
  }

  /** The replicas that are newer than the one on that node, newest first. */
  public List<ReplicaState> newerThan(ServiceId sid, NodeName node) {
    ReplicatedGuest guest = guests.get(sid);
    ReplicaState own = guest == null ? null : guest.replicas().on(node).orElse(null);
    if (guest == null || own == null) {
      return List.of();
    }
    return guest.replicas().replicas().values().stream()
        .filter(other -> ReplicaState.NEWEST_FIRST.compare(other, own) < 0)
        .sorted(ReplicaState.NEWEST_FIRST)
        .toList();
  }

  public Optional<ReplicaState> replica(ServiceId sid, NodeName node) {
    return guest(sid).flatMap(guest -> guest.replicas().on(node));
  }

  /** The age of the replica on that node; empty if there is none or its age is unknown. */
  public Optional<Long> minutes(ServiceId sid, NodeName node) {
    return guest(sid)
        .flatMap(guest ->
            guest
                .replicas()
                .on(node)
                .flatMap(replica -> guest.ageRule().minutes(replica.seconds(), nowSeconds)));
  }

  public ReplicaPlacement with(NodeMemory known) {
    return new ReplicaPlacement(guests, nowSeconds, known);
  }

  /** For forecasts: as the files will be after the guest was recovered on that node. */
  public ReplicaPlacement afterFailover(ServiceId sid, NodeName node) {
    return moved(sid, node, guest -> guest.failedOverTo(node));
  }

  /** For forecasts: as the files will be after the guest migrated to that node. */
  public ReplicaPlacement afterMigration(ServiceId sid, NodeName node) {
    return moved(sid, node, guest -> guest.migratedTo(node, nowSeconds));
  }

  private ReplicaPlacement moved(
      ServiceId sid, NodeName node, UnaryOperator<ReplicatedGuest> move) {
    ReplicatedGuest guest = guests.get(sid);
    if (guest == null || guest.owner().equals(node)) {
      return this;
    }
    Map<ServiceId, ReplicatedGuest> all = new HashMap<>(guests);
    all.put(sid, move.apply(guest));
    return new ReplicaPlacement(all, nowSeconds, memory);
  }
}
