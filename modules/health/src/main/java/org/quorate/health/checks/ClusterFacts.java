package org.quorate.health.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.cluster.status.ReportedNode;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.OperatorOff;
import org.quorate.ha.shutdown.ShutdownPhase;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.health.AffectedGuests;
import org.quorate.health.datastore.DatastoreStates;
import org.quorate.health.node.NodeReport;
import org.quorate.health.node.ReportingNodes;
import org.quorate.model.NodeName;

/**
 * What the checks read. All of it is this node's copy of replicated data, so no check waits for
 * another node.
 */
public record ClusterFacts(
    ClusterView view,
    ReportingNodes reporting,
    ClusterResources resources,
    HaFiles ha,
    InstantSource clock) {
  public ClusterInfo info() {
    return view.info();
  }

  public SortedSet<NodeName> nodes() {
    return info().nodes().stream()
        .map(ClusterNode::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public SortedSet<NodeName> members() {
    ClusterInfo info = info();
    return info.nodes().stream()
        .filter(node -> ClusterResources.isOnline(info, node))
        .map(ClusterNode::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The members that store changes of {@code /etc/pve}; the vote of any other helps nobody. */
  SortedSet<NodeName> storing() {
    SortedSet<NodeName> storing = new TreeSet<>(info().storing());
    storing.removeAll(refusals().keySet());
    return storing;
  }

  /** Why each node that refuses changes of {@code /etc/pve} does so. */
  SortedMap<NodeName, String> refusals() {
    return reported(report -> report.refuses() ? report.refusal() : Optional.empty());
  }

  /** The configured nodes that are not among these. */
  public SortedSet<NodeName> except(Collection<NodeName> known) {
    SortedSet<NodeName> others = nodes();
    others.removeAll(known);
    return others;
  }

  /** One part of each current report that has it. */
  public <T> SortedMap<NodeName, T> reported(Function<NodeReport, Optional<T>> part) {
    SortedMap<NodeName, T> values = new TreeMap<>();
    reporting
        .reports()
        .forEach((node, report) -> part.apply(report).ifPresent(value -> values.put(node, value)));
    return values;
  }

  public Optional<String> published(NodeName node, String key) {
    return view.published(node, key).map(value -> new String(value, UTF_8).strip());
  }

  /** The nodes that report, and have published a status value. */
  Set<NodeName> publishing(String key) {
    return reporting.reports().keySet().stream()
        .filter(node -> view.published(node, key).isPresent())
        .collect(Collectors.toSet());
  }

  public List<ReportedGuest> guests() {
    return resources.guests();
  }

  public DatastoreStates datastores() {
    return new DatastoreStates(
        ha.tree(), this::nodes, reporting::quorate, resources::storages, clock);
  }

  public List<ReportedNode> nodeStates() {
    return resources.nodes();
  }

  /** The storages of the nodes that report; those of the others are outdated. */
  public List<ReportedStorage> storages() {
    Set<String> current =
        reporting.reports().keySet().stream().map(NodeName::value).collect(Collectors.toSet());
    return resources.storages().stream().filter(row -> current.contains(row.node())).toList();
  }

  /** The guests whose configuration is on a node, and that match. */
  List<AffectedGuests.Guest> guestsOn(NodeName node, Predicate<ReportedGuest> matches) {
    return guests().stream()
        .filter(row -> node.equals(row.node()) && matches.test(row))
        .map(AffectedGuests.Guest::of)
        .toList();
  }

  /** Whether HA is asked to keep a guest running. */
  Predicate<ReportedGuest> startedByHa() throws IOException {
    Set<String> ids =
        ha.resources().managed().entrySet().stream()
            .filter(service -> service.getValue().requested() == RequestedState.STARTED)
            .map(service -> service.getKey().name())
            .collect(Collectors.toSet());
    return row -> ids.contains(row.vmid().toString());
  }

  /** A value that changes when maintenance mode is requested, begins or ends. */
  public Object maintenance() throws IOException {
    ManagerStatus manager = ha.managerStatus();
    return List.of(
        manager.maintenanceRequests(),
        manager.nodes().keySet().stream()
            .filter(node -> manager.nodes().get(node) == NodeState.MAINTENANCE)
            .collect(Collectors.toSet()));
  }

  public String corosyncConf() throws IOException {
    return ha.tree().read("corosync.conf").orElse("");
  }

  /** Whether a node shut down after its guests had left, or was powered off by an operator. */
  public boolean leftOnPurpose(NodeName node) throws IOException {
    return published(node, ShutdownPhase.KEY)
            .filter(phase ->
                phase.startsWith(ShutdownPhase.WAITING.name())
                    || phase.startsWith(ShutdownPhase.LEAVING.name()))
            .isPresent()
        || new OperatorOff(ha).isSet(node);
  }

  /** Whether a node has run since the cluster last started: status values are kept in memory. */
  public boolean hasRun(NodeName node) {
    return view.published(node, PublishedStatus.NODE).isPresent();
  }

  /**
   * Whether a node publishes its status, but neither health reports nor backup results, as release
   * 0.2.0 does.
   */
  public boolean hasNoReports(NodeName node) {
    return hasRun(node) && view.published(node, NodeReport.KEY).isEmpty();
  }

  /** {@link #hasNoReports} for a loop over guests: it looks each node up once. */
  public Predicate<NodeName> withoutReports() {
    Map<NodeName, Boolean> known = new HashMap<>();
    return node -> known.computeIfAbsent(node, this::hasNoReports);
  }
}
