package org.quorate.ha.storage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.crm.ClusterLoad;
import org.quorate.ha.crm.EvacuationPlan;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.ResetTexts;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.shutdown.ShutdownView;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Decides whether a node may reset itself for its <em>blocked</em> guests: those that are to be
 * relocated, but whose queued writes only a reset discards. No other guest may lose its memory, and
 * the cluster must not need the node.
 *
 * @param view the cluster's votes, from the node in question
 * @param hasLease whether it has a watchdog, and the others take its guests over when its lease
 *     expires
 */
public record NodeReset(
    PlacementReading placement,
    ManagerStatus status,
    Map<ServiceId, ServiceConfig> configs,
    ShutdownView view,
    boolean hasLease,
    Workload workload) {
  /**
   * What a reset would interrupt.
   *
   * @param guests all that run on the host, under HA or not
   * @param server a program that may serve storage to other hosts
   * @param slowStorage a request that seemed blocked has recently completed
   */
  public record Workload(Set<ServiceId> guests, Optional<String> server, boolean slowStorage) {
    public Workload(Set<ServiceId> guests, Optional<String> server) {
      this(guests, server, false);
    }
  }

  /** The decision. */
  public sealed interface Verdict {}

  /** The reset harms nothing. */
  public record Allowed() implements Verdict {}

  /** It will be allowed once these VMs, and those that are in flight, have migrated. */
  public record AfterMigrations(Map<ServiceId, NodeName> targets) implements Verdict {}

  /** It is not allowed; the reason is a clause. */
  public record Forbidden(String reason) implements Verdict {}

  /** Decides from the current state; nothing is remembered. */
  public Verdict decide() {
    if (placement.impairments().settings().number(ImpairmentOption.STORAGE_RESET) == 0) {
      return new Forbidden(ResetTexts.DISABLED.text());
    }
    if (!hasLease) {
      return new Forbidden(ResetTexts.NO_LEASE.text());
    }
    if (workload.slowStorage()) {
      return new Forbidden(ResetTexts.SLOW_STORAGE.text());
    }
    if (workload.server().isPresent()) {
      return new Forbidden(ResetTexts.STORAGE_SERVER.text(workload.server().get()));
    }
    Map<ServiceId, EvacuationVerdict> plan = EvacuationPlan.of(emptying(), status, configs);
    if (!withoutImpairedNodes(plan).isDispensable()) {
      return new Forbidden(ResetTexts.QUORUM_AT_RISK.text());
    }
    SortedSet<ServiceId> working = new TreeSet<>(workload.guests());
    status
        .services()
        .forEach((sid, record) -> {
          if (view.self().equals(record.target())) {
            working.add(sid);
          }
        });
    working.removeIf(sid ->
        isHere(sid)
            && plan.get(sid) instanceof EvacuationVerdict.Leave leave
            && lacksStorage(leave));
    Map<ServiceId, NodeName> targets = new TreeMap<>();
    for (ServiceId sid : working) {
      if (isHere(sid) && plan.get(sid) instanceof EvacuationVerdict.Leave leave) {
        targets.put(sid, leave.target());
      }
    }
    return working.stream()
        .flatMap(sid -> obstacle(sid, plan.get(sid), targets).stream())
        .findFirst()
        .<Verdict>map(Forbidden::new)
        .orElse(working.isEmpty() ? new Allowed() : new AfterMigrations(targets));
  }

  private boolean isHere(ServiceId sid) {
    ServiceRecord record = status.services().get(sid);
    return record != null && record.node().equals(view.self());
  }

  private static boolean lacksStorage(EvacuationVerdict verdict) {
    return verdict.cause().kind() == ImpairmentKind.STORAGE;
  }

  /** Why a guest would not leave with its memory. */
  private Optional<String> obstacle(
      ServiceId sid, @Nullable EvacuationVerdict verdict, Map<ServiceId, NodeName> targets) {
    ServiceRecord record = status.services().get(sid);
    if (record == null) {
      return Optional.of(ResetTexts.UNMANAGED_GUEST.text(sid));
    }
    if (record.target() != null || !record.command().isEmpty()) {
      return Optional.empty();
    }
    if (verdict instanceof EvacuationVerdict.Stay stay) {
      return Optional.of(ResetTexts.GUEST_STAYS.text(sid, stay.reason().message()));
    }
    if (!targets.containsKey(sid) || !GuestType.VM.matches(sid)) {
      return Optional.of(ResetTexts.NOT_LIVE.text(sid));
    }
    return failsBack(sid, targets) ? Optional.of(ResetTexts.FAILBACK.text(sid)) : Optional.empty();
  }

  private boolean failsBack(ServiceId sid, Map<ServiceId, NodeName> targets) {
    Map<ServiceId, ServiceRecord> after = new HashMap<>(status.services());
    after.replaceAll(
        (other, record) -> record.withNode(targets.getOrDefault(other, record.node())));
    SortedSet<NodeName> online = new TreeSet<>(status.nodes().keySet());
    online.removeIf(node -> status.node(node) != NodeState.ONLINE);
    return placement
        .selection(
            placement.places(configs, status.nodes(), after),
            ClusterLoad.of(placement, online, after),
            after)
        .choose(
            sid,
            Objects.requireNonNull(after.get(sid)),
            Objects.requireNonNull(configs.get(sid)).failback(),
            Preference.NONE)
        .node()
        .equals(Optional.of(view.self()));
  }

  /** The guests that work are placed like those of a node with failing hardware. */
  private PlacementReading emptying() {
    Impairments real = placement.impairments();
    Map<ImpairmentOption, String> settings = new HashMap<>(real.settings().values());
    settings.put(ImpairmentOption.HARDWARE, "migrate");
    // The blocked guests have passed this limit.
    settings.put(ImpairmentOption.MAX_NODES, Integer.toString(status.nodes().size()));
    var reset =
        new Impairment(
            new Facility(ImpairmentKind.HARDWARE, "reset"), Impairment.Stage.CONFIRMED, 0, "");
    Map<NodeName, ImpairmentReport> reports = new HashMap<>(real.reports());
    reports.computeIfPresent(
        view.self(),
        (_, own) ->
            ImpairmentReport.of(
                Stream.concat(own.impairments().stream(), Stream.of(reset)).toList(),
                own.working()));
    return placement.with(
        new Impairments(
            new ImpairmentSettings(settings, List.of()),
            reports,
            real.quarantined(),
            real.needs(),
            real.policies()));
  }

  /** Other nodes whose guests lack a storage may reset themselves at the same time. */
  private ShutdownView withoutImpairedNodes(Map<ServiceId, EvacuationVerdict> plan) {
    Set<NodeName> unreliable = new HashSet<>(view.withHungDisk());
    plan.forEach((sid, verdict) -> {
      if (lacksStorage(verdict)) {
        unreliable.add(Objects.requireNonNull(status.services().get(sid)).node());
      }
    });
    return new ShutdownView(
        view.self(),
        view.votes(),
        view.quorate(),
        view.others(),
        view.withHaGuests(),
        view.witnessVotes(),
        view.servesStorage(),
        unreliable);
  }
}
