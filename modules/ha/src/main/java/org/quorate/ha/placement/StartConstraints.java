package org.quorate.ha.placement;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Where guests cannot start: permanently because of their configuration, or temporarily according
 * to the nodes' reports. A guest is not placed on such a node, but may stay on its current one.
 *
 * @param ties of the guests that have any
 * @param reports of the nodes that are up
 * @param stalled members whose disk hangs or that have left the epoch; a start there would hang
 */
public record StartConstraints(
    Map<ServiceId, HostConstraints> ties,
    Map<NodeName, StartReport> reports,
    Set<NodeName> stalled) {
  /** Every guest can start everywhere. */
  public static final StartConstraints NONE = new StartConstraints(Map.of(), Map.of());

  public StartConstraints {
    ties = Map.copyOf(ties);
    reports = Map.copyOf(reports);
    stalled = Set.copyOf(stalled);
  }

  /** Without stalled members. */
  public StartConstraints(
      Map<ServiceId, HostConstraints> ties, Map<NodeName, StartReport> reports) {
    this(ties, reports, Set.of());
  }

  /** The obstacle that the node reports for starting the guest. */
  public Optional<Message> obstacle(ServiceId sid, NodeName node) {
    return Optional.ofNullable(report(node).obstacles().get(sid));
  }

  /** What the guest waits for, if it is to be started on that node. */
  public Optional<Message> awaited(ServiceId sid, NodeName node) {
    return obstacle(sid, node).filter(why -> report(node).waiting().contains(sid));
  }

  /** Why the guest can run on no other node than its own. */
  public Optional<Message> pin(ServiceId sid) {
    return Optional.ofNullable(ties.get(sid)).flatMap(HostConstraints::pin);
  }

  /** Why the guest is not placed on the node. */
  public Optional<Message> refusal(ServiceId sid, NodeName node) {
    return Optional.ofNullable(ties.get(sid))
        .flatMap(its -> its.barrier(node))
        .or(() -> obstacle(sid, node));
  }

  /** Nodes that could start the guest, if it waits on that one. */
  public Set<NodeName> readyInsteadOf(ServiceId sid, NodeName node) {
    if (!report(node).waiting().contains(sid)) {
      return Set.of();
    }
    Set<NodeName> ready = new TreeSet<>(reports.keySet());
    ready.removeIf(other -> other.equals(node) || !report(other).ready().contains(sid));
    return ready;
  }

  /** The node's report; an empty report if it published none. */
  public StartReport report(NodeName node) {
    return reports.getOrDefault(node, StartReport.EMPTY);
  }

  /**
   * The rules, narrowed to the nodes where these services can start.
   *
   * @param nodes of the cluster
   * @param services those that the rules are asked about, and where they are
   */
  public CompiledRules within(
      CompiledRules rules, Set<NodeName> nodes, Map<ServiceId, ServiceRecord> services) {
    if (ties.isEmpty()
        && reports.values().stream().allMatch(report -> report.obstacles().isEmpty())) {
      return rules;
    }
    Map<ServiceId, Set<NodeName>> places = new HashMap<>();
    services.forEach((sid, record) -> {
      Set<NodeName> its = new HashSet<>(nodes);
      if (its.removeIf(node -> !node.equals(record.node()) && refusal(sid, node).isPresent())) {
        places.put(sid, its);
      }
    });
    return places.isEmpty() ? rules : rules.within(places);
  }
}
