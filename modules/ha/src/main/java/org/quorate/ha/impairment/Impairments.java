package org.quorate.ha.impairment;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The impairments of all nodes, and what the guests need.
 *
 * @param reports of the nodes that are up and have published one
 * @param needs each HA guest's storages and uplinks
 * @param policies of the guests that override the cluster's action for storages
 */
public record Impairments(
    ImpairmentSettings settings,
    Map<NodeName, ImpairmentReport> reports,
    Set<NodeName> quarantined,
    Map<ServiceId, Set<Facility>> needs,
    Map<ServiceId, StoragePolicy> policies) {
  public static final Impairments NONE =
      new Impairments(ImpairmentSettings.REPORT_ONLY, Map.of(), Set.of(), Map.of(), Map.of());

  private static final Impairment QUARANTINE =
      new Impairment(
          new Facility(ImpairmentKind.QUARANTINE, ""),
          Impairment.Stage.CONFIRMED,
          0,
          SensorTexts.REPEATED_FAILURES.text());

  /** The ports of a restarted switch come up within this time of each other. */
  private static final long STAGGER_SECONDS = 20;

  public Impairments {
    reports = Map.copyOf(reports);
    quarantined = Set.copyOf(quarantined);
    needs = Map.copyOf(needs);
    policies = Map.copyOf(policies);
  }

  public Impairments with(Map<NodeName, ImpairmentReport> others) {
    return new Impairments(settings, others, quarantined, needs, policies);
  }

  /** The nodes that the master has quarantined. */
  public static Set<NodeName> quarantined(ManagerStatus status) {
    Map<NodeName, NodeFailures> all = NodeFailures.of(status);
    all.values().removeIf(failures -> !failures.isQuarantined());
    return all.keySet();
  }

  /** The nodes that have an impairment in any stage. */
  public SortedSet<NodeName> nodes() {
    SortedSet<NodeName> nodes = new TreeSet<>(quarantined);
    reports.forEach((node, report) -> {
      if (!report.impairments().isEmpty()) {
        nodes.add(node);
      }
    });
    return nodes;
  }

  /** The node's impairments. */
  public List<Impairment> of(NodeName node) {
    ImpairmentReport report = reports.get(node);
    List<Impairment> reported = report == null ? List.of() : report.impairments();
    return quarantined.contains(node)
        ? Stream.concat(reported.stream(), Stream.of(QUARANTINE)).toList()
        : reported;
  }

  /** Those of them that concern the guest. */
  public Stream<Impairment> of(ServiceId sid, NodeName node) {
    return of(node).stream()
        .filter(one -> one.kind().concernsAllGuests() || needs(sid).contains(one.facility()));
  }

  /** A lasting fault of that kind that concerns the guest. */
  public Optional<Impairment> fault(ServiceId sid, NodeName node, ImpairmentKind kind) {
    return of(node).isEmpty()
        ? Optional.empty()
        : of(sid, node).filter(one -> one.kind() == kind && one.isActive()).findFirst();
  }

  public Set<Facility> needs(ServiceId sid) {
    return needs.getOrDefault(sid, Set.of());
  }

  /** The guest's own policy, or the cluster's. */
  public StoragePolicy policy(ServiceId sid) {
    boolean relocates = settings.action(ImpairmentKind.STORAGE) == ImpairmentAction.RELOCATE;
    return policies.getOrDefault(sid, relocates ? StoragePolicy.RELOCATE : StoragePolicy.TELL);
  }

  /** The action for this guest. Pressure is left to rebalancing: see {@link #pressured}. */
  public ImpairmentAction action(ServiceId sid, ImpairmentKind kind) {
    return switch (kind) {
      case STORAGE ->
          policy(sid) == StoragePolicy.RELOCATE
              ? ImpairmentAction.RELOCATE
              : ImpairmentAction.REPORT;
      case UPLINK, HARDWARE, QUARANTINE -> settings.action(kind);
      case PRESSURE -> ImpairmentAction.REPORT;
    };
  }

  /** The nodes whose pressure is in one of these stages, if rebalancing is to use it. */
  public Set<NodeName> pressured(Set<Impairment.Stage> stages) {
    Set<NodeName> nodes = nodes();
    nodes.removeIf(node ->
        settings.action(ImpairmentKind.PRESSURE) == ImpairmentAction.REPORT
            || of(node).stream()
                .noneMatch(one ->
                    one.kind() == ImpairmentKind.PRESSURE
                        && stages.contains(one.stage())
                        && !isWidespread(one.facility())));
    return nodes;
  }

  /**
   * Whether most of the nodes that have the facility lack it, or did a moment ago. The fault is
   * then not the node's, and the others cannot carry all guests.
   */
  public boolean isWidespread(Facility facility) {
    boolean anyOfKind = facility.kind().concernsAllGuests();
    List<NodeName> all =
        reports.keySet().stream().filter(node -> anyOfKind || monitors(node, facility)).toList();
    Predicate<Impairment> same =
        one ->
            (anyOfKind ? one.kind() == facility.kind() : one.facility().equals(facility))
                && (one.isActive() || one.seconds() < STAGGER_SECONDS);
    return 2 * all.stream().filter(node -> of(node).stream().anyMatch(same)).count() > all.size();
  }

  /** Whether the node may be emptying itself for a reset, which an optional move must not undo. */
  public boolean mayReset(NodeName node) {
    return settings.number(ImpairmentOption.STORAGE_RESET) == 1
        && of(node).stream()
            .anyMatch(one ->
                one.kind() == ImpairmentKind.STORAGE
                    && one.stage() == Impairment.Stage.CONFIRMED
                    && !isWidespread(one.facility())
                    && needs.values().stream().anyMatch(its -> its.contains(one.facility())));
  }

  /** See {@link ImpairmentReport#monitors}. */
  public boolean monitors(NodeName node, Facility facility) {
    ImpairmentReport report = reports.get(node);
    return report != null && report.monitors(facility);
  }

  /** Whether a move to the node should wait for its first readings, if it can. */
  public boolean awaitsReadings(NodeName node) {
    ImpairmentReport report = reports.get(node);
    return report != null
        && report.starting()
        && Stream.of(ImpairmentKind.UPLINK, ImpairmentKind.STORAGE, ImpairmentKind.HARDWARE)
            .anyMatch(kind -> settings.action(kind) != ImpairmentAction.REPORT);
  }

  /** Whether the node has published that its network is being reconfigured. */
  public boolean isReloading(NodeName node) {
    ImpairmentReport report = reports.get(node);
    return report != null && report.reloading();
  }

  /** Whether an uplink's grace period is about to end, which the master should not miss. */
  public boolean isUrgent() {
    long limitSeconds = 2L * settings.graceSeconds(ImpairmentKind.UPLINK) + STAGGER_SECONDS;
    return settings.action(ImpairmentKind.UPLINK).includes(ImpairmentAction.MIGRATE)
        && reports.values().stream()
            .flatMap(report -> report.impairments().stream())
            .anyMatch(one ->
                one.kind() == ImpairmentKind.UPLINK
                    && one.isActive()
                    && one.seconds() < limitSeconds);
  }
}
