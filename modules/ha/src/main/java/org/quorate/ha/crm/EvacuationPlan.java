package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.quorate.ha.crm.EvacuationVerdict.Leave;
import org.quorate.ha.crm.EvacuationVerdict.Stay;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.PastEvacuations;
import org.quorate.ha.impairment.StayReason;
import org.quorate.ha.placement.Bundles;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.scheduling.Occupancy;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Decides which guests leave impaired nodes, and where they go. It is a function of shared state,
 * so that the master, the impaired node and every explanation agree.
 */
public final class EvacuationPlan {
  /** A node that has stopped no guest this long after its grace period lets others go first. */
  private static final long TURN_SECONDS = 60;

  /** A storage behind the same cable as an uplink is found unreachable within this time. */
  private static final long STORAGE_CHECK_SECONDS = 60;

  private final PlacementReading placement;
  private final Impairments impairments;
  private final CompiledRules rules;
  private final ManagerStatus status;
  private final Map<ServiceId, ServiceConfig> configs;
  private final BiPredicate<ServiceId, NodeName> unavailable;
  private final PastEvacuations past;

  /** The records, with the moves that are planned so far. */
  private final Map<ServiceId, ServiceRecord> services;

  /** The load that {@link #services} causes. */
  private final Usage usage;

  /** The nodes that guests are leaving; grows with the plan. */
  private final Set<NodeName> emptying = new HashSet<>();

  /** Those of them whose guests are out of service; a precaution elsewhere must not delay these. */
  private final Set<NodeName> urgent = new HashSet<>();

  private final Map<ServiceId, EvacuationVerdict> verdicts = new LinkedHashMap<>();

  private EvacuationPlan(
      PlacementReading placement,
      CompiledRules rules,
      ManagerStatus status,
      Map<ServiceId, ServiceConfig> configs,
      BiPredicate<ServiceId, NodeName> unavailable) {
    this.placement = placement;
    this.impairments = placement.impairments();
    this.rules = rules;
    this.status = status;
    this.configs = configs;
    this.unavailable = unavailable;
    this.past = PastEvacuations.of(status);
    this.services = new HashMap<>(status.services());
    SortedSet<NodeName> online = new TreeSet<>(status.nodes().keySet());
    online.removeIf(node -> status.node(node) != NodeState.ONLINE);
    this.usage = ClusterLoad.of(placement, online, status.services());
  }

  /** A verdict for each started guest that a lasting fault of its node concerns. */
  public static Map<ServiceId, EvacuationVerdict> of(
      PlacementReading placement, ManagerStatus status, Map<ServiceId, ServiceConfig> configs) {
    return placement.impairments().nodes().isEmpty()
        ? Map.of()
        : of(
            placement,
            placement.compiled(configs, status.nodes().keySet()).compiled(),
            status,
            configs,
            (_, _) -> false);
  }

  /**
   * @param rules as configured
   * @param unavailable the targets that only the master knows to be useless for now
   */
  static Map<ServiceId, EvacuationVerdict> of(
      PlacementReading placement,
      CompiledRules rules,
      ManagerStatus status,
      Map<ServiceId, ServiceConfig> configs,
      BiPredicate<ServiceId, NodeName> unavailable) {
    return new EvacuationPlan(placement, rules, status, configs, unavailable).plan();
  }

  private Map<ServiceId, EvacuationVerdict> plan() {
    List<Map.Entry<ServiceId, Impairment>> concerned = new ArrayList<>();
    status
        .services()
        .forEach((sid, record) ->
            cause(sid, record.node())
                .ifPresent(cause -> {
                  if (record.state() == ServiceState.STARTED) {
                    concerned.add(Map.entry(sid, cause));
                  } else if (record.target() != null && isDue(sid, cause)) {
                    countEvacuation(record.node(), cause);
                  }
                }));
    concerned.sort(Map.Entry.comparingByKey(Importance.order(configs)));
    concerned.sort(Comparator.comparing(entry -> entry.getValue().kind()));
    for (Map.Entry<ServiceId, Impairment> entry : concerned) {
      if (!verdicts.containsKey(entry.getKey())) {
        decide(entry.getKey(), entry.getValue());
      }
    }
    return Collections.unmodifiableMap(verdicts);
  }

  private void countEvacuation(NodeName node, Impairment cause) {
    emptying.add(node);
    if (!cause.kind().concernsAllGuests()) {
      urgent.add(node);
    }
  }

  /** An unreachable storage comes first, because a migration would wait for it. */
  private Optional<Impairment> cause(ServiceId sid, NodeName node) {
    if (impairments.of(node).isEmpty() || !status.node(node).isOperational()) {
      return Optional.empty();
    }
    return impairments
        .of(sid, node)
        .filter(one ->
            one.isActive()
                && (!one.kind().concernsAllGuests() || one.kind() == ImpairmentKind.HARDWARE))
        .min(
            Comparator.comparing((Impairment one) -> one.kind() != ImpairmentKind.STORAGE)
                .thenComparing(one -> !isDue(sid, one)));
  }

  private boolean isDue(ServiceId sid, Impairment cause) {
    return cause.stage() == Impairment.Stage.CONFIRMED
        && impairments.action(sid, cause.kind()).includes(ImpairmentAction.MIGRATE);
  }

  private void decide(ServiceId sid, Impairment cause) {
    NodeName node = record(sid).node();
    boolean restart = cause.kind() == ImpairmentKind.STORAGE;
    List<ServiceId> bundle =
        Stream.concat(Stream.of(sid), rules.positive(sid).stream())
            .filter(member ->
                services.containsKey(member)
                    && record(member).isActive()
                    && record(member).node().equals(node))
            .toList();
    // The partners of a guest that is restarted follow it when it runs again.
    List<ServiceId> leaving = restart ? List.of(sid) : bundle;
    EvacuationVerdict verdict =
        restraint(sid, node, cause)
            .or(() ->
                leaving.stream().flatMap(member -> obstacle(member, restart).stream()).findFirst())
            .<EvacuationVerdict>map(reason -> new Stay(cause, reason))
            .orElseGet(() -> place(sid, bundle, cause));
    verdicts.put(sid, verdict);
    if (verdict instanceof Leave(_, NodeName target)) {
      if (!restart
          || cause.seconds() < impairments.settings().graceSeconds(cause.kind()) + TURN_SECONDS) {
        countEvacuation(node, cause);
      }
      for (ServiceId member : leaving) {
        verdicts.put(member, verdict);
        services.put(member, moving(member, target));
        usage.put(member, Occupancy.of(record(member), usage.nodes()));
      }
    }
  }

  /** Why the impairment causes no action. */
  private Optional<StayReason> restraint(ServiceId sid, NodeName node, Impairment cause) {
    if (!impairments.action(sid, cause.kind()).includes(ImpairmentAction.MIGRATE)) {
      return Optional.of(StayReason.NOT_ENABLED);
    }
    if (status.disarm() != null) {
      return Optional.of(StayReason.DISARMED);
    }
    if (impairments.isReloading(node)) {
      return Optional.of(StayReason.RELOADING);
    }
    if (impairments.isWidespread(cause.facility())) {
      return Optional.of(StayReason.WIDESPREAD);
    }
    return isDue(sid, cause) ? Optional.empty() : Optional.of(StayReason.GRACE_PERIOD);
  }

  /** Why the guest cannot leave, wherever it would go. */
  private Optional<StayReason> obstacle(ServiceId sid, boolean restart) {
    ServiceRecord record = record(sid);
    ServiceConfig config = configs.get(sid);
    if (config == null
        || config.requested() != RequestedState.STARTED
        || record.state() != ServiceState.STARTED
        || !record.command().isEmpty()
        || (!restart && !canMigrate(sid, record))) {
      return Optional.of(StayReason.BUSY);
    }
    if (config.maxRelocate() == 0) {
      return Optional.of(StayReason.NO_RELOCATION);
    }
    if (restart && placement.replicas().guest(sid).isPresent()) {
      return Optional.of(StayReason.LOCAL_DISKS);
    }
    return past.allows(sid, record.node())
        ? Optional.empty()
        : Optional.of(StayReason.MOVED_TOO_OFTEN);
  }

  private boolean canMigrate(ServiceId sid, ServiceRecord record) {
    return record.running()
        && !awaitsStorageCheck(sid, record.node())
        && !placement.starts().stalled().contains(record.node())
        && impairments.fault(sid, record.node(), ImpairmentKind.STORAGE).isEmpty();
  }

  /** A migration would hang if the storage has failed together with the uplink. */
  private boolean awaitsStorageCheck(ServiceId sid, NodeName node) {
    return impairments.of(node).stream()
            .anyMatch(one ->
                one.kind() == ImpairmentKind.UPLINK
                    && one.isActive()
                    && one.seconds() < STORAGE_CHECK_SECONDS)
        && impairments.needs(sid).stream()
            .filter(
                need -> need.kind() == ImpairmentKind.STORAGE && !impairments.monitors(node, need))
            .anyMatch(need ->
                usage.nodes().stream().anyMatch(other -> impairments.monitors(other, need)));
  }

  private EvacuationVerdict place(ServiceId sid, List<ServiceId> bundle, Impairment cause) {
    NodeName node = record(sid).node();
    Set<NodeName> targets = new HashSet<>(usage.nodes());
    targets.remove(node);
    for (ServiceId member : bundle) {
      CompiledRules its =
          placement.within(rules.about(member), status.nodes(), Map.of(member, record(member)));
      targets.removeIf(target ->
          !its.allows(member, target)
              || unavailable.test(member, target)
              || !placement.eligibility().isVerified(member, node, target, cause));
    }
    Optional<NodeName> any = best(sid, targets);
    if (any.isEmpty()) {
      return new Stay(cause, StayReason.NO_TARGET);
    }
    targets.removeIf(
        target -> !Bundles.fits(bundle, target, placement.replicas().memory(), services));
    Optional<NodeName> fitting = best(sid, targets);
    // A guest without its storage is down, and is placed as in a failover.
    if (fitting.isEmpty()
        && cause.kind() != ImpairmentKind.STORAGE
        && impairments.settings().number(ImpairmentOption.OVERCOMMIT) == 0) {
      return new Stay(cause, StayReason.NO_MEMORY);
    }
    Set<NodeName> ahead = cause.kind().concernsAllGuests() ? emptying : urgent;
    return ahead.contains(node)
            || ahead.size() < impairments.settings().number(ImpairmentOption.MAX_NODES)
        ? new Leave(cause, fitting.orElse(any.get()))
        : new Stay(cause, StayReason.NODE_LIMIT);
  }

  private Optional<NodeName> best(ServiceId sid, Set<NodeName> targets) {
    return placement
        .selection(rules.about(sid).within(Map.of(sid, targets)), usage, services)
        .choose(sid, record(sid), true, Preference.BEST_SCORE)
        .node();
  }

  private ServiceRecord moving(ServiceId sid, NodeName target) {
    return record(sid).changedTo(ServiceState.MIGRATE, "").withTarget(target);
  }

  private ServiceRecord record(ServiceId sid) {
    return Objects.requireNonNull(services.get(sid));
  }
}
