package org.quorate.ha.placement;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The one rule for what a node must provide for a guest, from the nodes' start checks and
 * impairments. A guest may always stay where it is. Another node is
 *
 * <ul>
 *   <li><em>barred</em> if the guest cannot start there, or a running guest would lose its network;
 *   <li><em>avoided</em> if it is impaired otherwise: it is used only if no other node will do;
 *   <li><em>verified</em> if it is neither, and reports that it provides what the guest lacks.
 * </ul>
 *
 * <p>A guest shares the needs of its positive affinity partners, which would follow it.
 */
public record Eligibility(StartConstraints starts, Impairments impairments) {
  /** Every node is eligible. */
  public static final Eligibility ALL = new Eligibility(StartConstraints.NONE, Impairments.NONE);

  /** Why the guest is barred from the node, as a phrase whose subject is the node. */
  public Optional<Message> barrier(
      ServiceId sid, ServiceRecord record, NodeName node, CompiledRules rules) {
    if (node.equals(record.node())) {
      return Optional.empty();
    }
    return barringFault(sid, record, node, rules)
        .map(Impairment::phrase)
        .or(() ->
            starts
                .refusal(sid, node)
                .map(why -> Message.of("placement.cannot-start", "cannot start it: {why}", why)));
  }

  private Optional<Impairment> barringFault(
      ServiceId sid, ServiceRecord record, NodeName node, CompiledRules rules) {
    Optional<Impairment> storage = impairments.fault(sid, node, ImpairmentKind.STORAGE);
    if (storage.isPresent()
        || record.state() != ServiceState.STARTED
        || !record.failedNodes().isEmpty()
        || starts.awaited(sid, record.node()).isPresent()) {
      return storage;
    }
    return objections(sid, node, rules)
        .filter(one -> one.kind() == ImpairmentKind.UPLINK && one.isActive())
        .filter(one -> !lacks(record.node(), one.facility()))
        .findFirst();
  }

  /**
   * The rules without the nodes that these services are barred from.
   *
   * @param nodes of the cluster
   */
  public CompiledRules within(
      CompiledRules rules, Set<NodeName> nodes, Map<ServiceId, ServiceRecord> services) {
    CompiledRules startable = starts.within(rules, nodes, services);
    Set<NodeName> impaired = impairments.nodes();
    if (impaired.isEmpty()) {
      return startable;
    }
    Map<ServiceId, Set<NodeName>> places = new HashMap<>();
    services.forEach((sid, record) -> {
      Set<NodeName> its = new HashSet<>(nodes);
      if (its.removeIf(
              node -> impaired.contains(node) && barringFault(sid, record, node, rules).isPresent())
          && !its.isEmpty()) {
        its.add(record.node());
        places.put(sid, its);
      }
    });
    return places.isEmpty() ? startable : startable.within(places);
  }

  /** The node's impairments that HA acts on for the guest and its partners. */
  private Stream<Impairment> objections(ServiceId sid, NodeName node, CompiledRules rules) {
    return Stream.concat(Stream.of(sid), rules.positive(sid).stream())
        .flatMap(member ->
            impairments
                .of(member, node)
                .filter(
                    one -> impairments.action(member, one.kind()).includes(ImpairmentAction.AVOID)))
        .filter(
            one -> !one.kind().concernsAllGuests() || !impairments.isWidespread(one.facility()));
  }

  /** Why the node is avoided for the guest, as a phrase whose subject is the node. */
  public Optional<Message> objection(ServiceId sid, NodeName node, CompiledRules rules) {
    return starts.stalled().contains(node)
        ? Optional.of(Message.of("placement.system-disk-hangs", "has a system disk that hangs"))
        : objections(sid, node, rules).findFirst().map(Impairment::phrase);
  }

  /** The nodes that are avoided for the guest. */
  public Set<NodeName> avoided(ServiceId sid, CompiledRules rules) {
    return avoided(sid, rules, _ -> true);
  }

  /** Those of them on which it would be useless now; on the others it is only at risk. */
  public Set<NodeName> unusable(ServiceId sid, CompiledRules rules) {
    return avoided(sid, rules, one -> one.isActive() && !one.kind().concernsAllGuests());
  }

  private Set<NodeName> avoided(ServiceId sid, CompiledRules rules, Predicate<Impairment> counts) {
    Set<NodeName> nodes = impairments.nodes();
    nodes.removeIf(node -> objections(sid, node, rules).noneMatch(counts));
    nodes.addAll(starts.stalled());
    return nodes;
  }

  /** Whether the node is barred or avoided for a reason that may end by itself. */
  public boolean isUnfitForNow(ServiceId sid, NodeName node, CompiledRules rules) {
    return starts.obstacle(sid, node).isPresent()
        || impairments.awaitsReadings(node)
        || impairments.fault(sid, node, ImpairmentKind.STORAGE).isPresent()
        || objection(sid, node, rules).isPresent();
  }

  /** The nodes that are verified for a guest whose start is blocked on its own. */
  public Set<NodeName> verifiedToStart(ServiceId sid, NodeName own) {
    return starts.readyInsteadOf(sid, own);
  }

  /**
   * Whether the target is verified for a running guest. One that is out of service also accepts a
   * node that is quarantined or has failing hardware; {@link NodeSelection} prefers the others.
   */
  public boolean isVerified(ServiceId sid, NodeName own, NodeName target, Impairment cause) {
    return impairments.reports().containsKey(target)
        && !impairments.isReloading(target)
        && !starts.stalled().contains(target)
        && !starts.report(target).withoutLock()
        && impairments.of(sid, target).noneMatch(one -> matters(one.facility(), cause))
        && impairments.needs(sid).stream()
            .filter(need -> impairments.monitors(own, need) && matters(need, cause))
            .filter(need -> need.kind() == cause.kind() || !reportsOnlyStorages(target))
            .allMatch(need -> impairments.monitors(target, need));
  }

  /** Whether a guest that leaves its node for this cause must find the facility intact. */
  private boolean matters(Facility facility, Impairment cause) {
    return switch (facility.kind()) {
      case STORAGE -> true;
      // With uplinks only reported, a relocation for a storage ignores them, as in 0.3.0.
      case UPLINK ->
          cause.kind() != ImpairmentKind.STORAGE
              || impairments.settings().action(ImpairmentKind.UPLINK) != ImpairmentAction.REPORT;
      case HARDWARE, QUARANTINE -> cause.kind().concernsAllGuests();
      case PRESSURE -> false;
    };
  }

  private boolean lacks(NodeName node, Facility facility) {
    return impairments.of(node).stream()
        .anyMatch(one -> one.isActive() && one.facility().equals(facility));
  }

  private boolean reportsOnlyStorages(NodeName node) {
    ImpairmentReport report = impairments.reports().get(node);
    return report != null && report.storagesOnly();
  }
}
