package org.quorate.ha.status;

import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * {@code ha/manager_status}, written by the master only.
 *
 * @param masterNode JSON {@code master_node}; null = nobody yet
 * @param timestampSeconds wall clock of the last write, for display only
 * @param nodes JSON {@code node_status}
 * @param services JSON {@code service_status}
 * @param maintenanceRequests nodes with {@code node_request.NODE.maintenance} set
 * @param disarm the HA manager is disarmed or about to be; null = armed
 * @param extra other top-level fields, those of a newer manager, kept as they are
 */
public record ManagerStatus(
    @Nullable NodeName masterNode,
    long timestampSeconds,
    Map<NodeName, NodeState> nodes,
    Map<ServiceId, ServiceRecord> services,
    Set<NodeName> maintenanceRequests,
    @Nullable Disarm disarm,
    Map<String, Object> extra) {

  /** The field that lists the {@link #unresponsive} nodes. */
  public static final String UNRESPONSIVE = "quorate_unresponsive";

  /** The field that lists the {@link #uncovered} services. */
  public static final String UNCOVERED = "quorate_uncovered";

  private static final Function<Map<ServiceId, ServiceRecord>, Set<String>> UIDS =
      services -> {
        Set<String> uids = HashSet.newHashSet(services.size());
        services.forEach((_, service) -> uids.add(service.uid()));
        return Collections.unmodifiableSet(uids);
      };

  public ManagerStatus {
    nodes = Values.sorted(nodes);
    services = Values.sorted(services);
    maintenanceRequests = Collections.unmodifiableSet(new TreeSet<>(maintenanceRequests));
    extra = Map.copyOf(extra);
  }

  /** What a cluster without a {@code manager_status} file has. */
  public static ManagerStatus empty() {
    return new ManagerStatus(null, 0, Map.of(), Map.of(), Set.of(), null, Map.of());
  }

  public ManagerStatus withTimestamp(long seconds) {
    return new ManagerStatus(
        masterNode, seconds, nodes, services, maintenanceRequests, disarm, extra);
  }

  public ManagerStatus withServices(Map<ServiceId, ServiceRecord> others) {
    return new ManagerStatus(
        masterNode, timestampSeconds, nodes, others, maintenanceRequests, disarm, extra);
  }

  /** Whether every watchdog may be left unarmed. */
  public boolean isDisarmed() {
    return disarm != null && disarm.complete();
  }

  /** Whether services are left to their administrators: disarmed with ignore, or about to be. */
  public boolean leavesAlone() {
    return disarm != null && disarm.mode() == Disarm.Mode.IGNORE;
  }

  /** Nodes that get no guests until their LRM is seen to keep its lock again. */
  public Set<NodeName> unresponsive() {
    if (!(extra.get(UNRESPONSIVE) instanceof List<?> names)) {
      return Set.of();
    }
    Set<NodeName> listed = new TreeSet<>();
    names.forEach(name -> NodeName.of(String.valueOf(name)).ifPresent(listed::add));
    return listed;
  }

  /**
   * Services on lost nodes that neither a lease nor the ledger's proof covers. They fail over only
   * after a power-off or an operator's confirmation.
   */
  public Set<ServiceId> uncovered() {
    return LrmStatus.services(extra.get(UNCOVERED));
  }

  public NodeState node(NodeName node) {
    return nodes.getOrDefault(node, NodeState.UNKNOWN);
  }

  /**
   * Whether the other status gives every node the same orders. An event-driven daemon starts an LRM
   * round only if this is false: the uids change with every confirmed start, which would make
   * master and LRM wake each other endlessly.
   */
  public boolean ordersSameAs(ManagerStatus other) {
    if (!nodes.equals(other.nodes)
        || !maintenanceRequests.equals(other.maintenanceRequests)
        || !Objects.equals(disarm, other.disarm)
        || !unresponsive().equals(other.unresponsive())
        || services.size() != other.services.size()) {
      return false;
    }
    if (services.equals(other.services)) {
      return true;
    }
    Iterator<Map.Entry<ServiceId, ServiceRecord>> others = other.services.entrySet().iterator();
    for (Map.Entry<ServiceId, ServiceRecord> ours : services.entrySet()) {
      Map.Entry<ServiceId, ServiceRecord> theirs = others.next();
      if (!Objects.equals(ours, theirs)
          && !(ours.getKey().equals(theirs.getKey())
              && ours.getValue().isSameOrderAs(theirs.getValue()))) {
        return false;
      }
    }
    return true;
  }

  /** Services of this node that wait for it to be fenced. */
  public long fenced(NodeName node) {
    return NodeServices.of(services, node).fenced;
  }

  /** Services that are, or are about to be, active on this node. */
  public long active(NodeName node) {
    return NodeServices.of(services, node).active;
  }

  /** The services of this node, in ascending order. */
  public List<Map.Entry<ServiceId, ServiceRecord>> servicesOn(NodeName node) {
    return Collections.unmodifiableList(NodeServices.of(services, node).records);
  }

  /** The uids of all services. */
  public Set<String> uids() {
    return Values.derived(services, UIDS);
  }
}
