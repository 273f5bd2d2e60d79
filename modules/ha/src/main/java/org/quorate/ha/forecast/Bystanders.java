package org.quorate.ha.forecast;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.ExitCode;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.JobResult;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.MapDraft;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The HA guests that the failure of another node cannot affect: they run as requested on a healthy
 * node, are not expendable, and no rule names them. A forecast counts them only as the load and
 * used memory of their nodes. One such guest of each node is still simulated, so that its LRM stays
 * active.
 */
final class Bystanders {

  /** Sums of such fractions of a CPU are not rounded, so their order does not matter. */
  private static final int EXACT_PARTS = 1024;

  private static final Function<Map<String, JobResult>, List<String>> FAILED =
      results ->
          results.entrySet().stream()
              .filter(result -> result.getValue().exitCode() != ExitCode.SUCCESS)
              .map(Map.Entry::getKey)
              .toList();

  /** The bystanders of one node; filled by {@link #find}. */
  private static final class OnNode {
    final List<ServiceId> guests = new ArrayList<>();
    long memoryBytes;
  }

  private final Situation situation;
  private final Map<NodeName, OnNode> byNode = new HashMap<>();

  /** All other guests and services. */
  private final Set<ServiceId> others = new LinkedHashSet<>();

  private final boolean exactSums;

  Bystanders(Situation situation) {
    this.situation = situation;
    this.exactSums =
        situation.placement().loads().maxima().values().stream()
            .allMatch(size -> Math.rint(size.cpus() * EXACT_PARTS) == size.cpus() * EXACT_PARTS);
    // Disarming concerns every guest.
    if (situation.status().disarm() == null && situation.count(situation.online()).isQuorate()) {
      find();
    }
  }

  private void find() {
    Set<ServiceId> named = named();
    Set<String> failedUids = failedUids();
    Set<NodeName> healthy =
        situation.online().stream().filter(this::isHealthy).collect(Collectors.toSet());
    situation
        .guests()
        .forEach((sid, guest) -> {
          if (healthy.contains(guest.home())
              && !named.contains(sid)
              && runsAsRequested(sid, guest, failedUids)) {
            add(sid, guest);
          } else {
            others.add(sid);
          }
        });
    addWithoutGuest(situation.services());
    addWithoutGuest(situation.status().services());
  }

  private void addWithoutGuest(Map<ServiceId, ?> services) {
    long known = others.stream().filter(services::containsKey).count() + count(Set.of());
    if (known < services.size()) {
      services.keySet().stream()
          .filter(sid -> !situation.guests().containsKey(sid))
          .forEach(others::add);
    }
  }

  private void add(ServiceId sid, Situation.Guest guest) {
    OnNode there = byNode.get(guest.home());
    if (there == null) {
      byNode.put(guest.home(), new OnNode());
      others.add(sid);
    } else {
      there.guests.add(sid);
      there.memoryBytes += guest.size().memoryBytes();
    }
  }

  /**
   * The services in a rule, in the start order, in a displacement, or in a node's report of waiting
   * starts.
   */
  private Set<ServiceId> named() {
    PlacementReading given = situation.placement();
    Set<ServiceId> named = new HashSet<>(given.rules().nonStrict().services());
    given.rules().rules().forEach(rule -> named.addAll(rule.resources()));
    given.starts().reports().values().forEach(report -> named.addAll(report.waiting()));
    for (OrderRule rule : situation.order()) {
      named.addAll(rule.resources());
      named.addAll(rule.after());
    }
    Displacement.of(situation.status())
        .forEach((sid, entry) -> {
          named.add(sid);
          entry.roomFor().ifPresent(named::add);
        });
    // The master considers memory only if it sees a priority.
    Importance.ranked(situation.services()).stream()
        .limit(1)
        .forEach(one -> named.add(one.getKey()));
    // These would count twice.
    named.addAll(given.loads().guests().keySet());
    named.addAll(given.replicas().memory().running().keySet());
    return named;
  }

  private Set<String> failedUids() {
    Set<String> failed = new HashSet<>();
    situation.lrms().values().forEach(lrm -> failed.addAll(Values.derived(lrm.results(), FAILED)));
    return failed;
  }

  private boolean isHealthy(NodeName node) {
    ManagerStatus status = situation.status();
    LrmStatus lrm = situation.lrms().get(node);
    return (lrm == null || (lrm.mode() == LrmMode.ACTIVE && lrm.rechecks()))
        && status.node(node) == NodeState.ONLINE
        && status.fenced(node) == 0
        && !status.maintenanceRequests().contains(node)
        && !status.unresponsive().contains(node)
        // Pressure evacuates no guest.
        && situation.placement().impairments().of(node).stream()
            .allMatch(one -> one.kind() == ImpairmentKind.PRESSURE);
  }

  private boolean runsAsRequested(ServiceId sid, Situation.Guest guest, Set<String> failedUids) {
    ServiceConfig config = situation.services().get(sid);
    ServiceRecord record = situation.status().services().get(sid);
    return record != null
        && !failedUids.contains(record.uid())
        && record.isPlainlyRunning()
        && record.target() == null
        && !record.uid().isEmpty()
        && config != null
        && config.requested() == RequestedState.STARTED
        && config.group() == null
        && !config.importance().expendable()
        && config.home().equals(record.node())
        && guest.running()
        && guest.home().equals(record.node());
  }

  /** Whether most services are bystanders on other nodes than these. */
  boolean areMajority(Set<NodeName> affected) {
    return 2 * count(affected) > situation.services().size();
  }

  private int count(Set<NodeName> affected) {
    return byNode.entrySet().stream()
        .filter(node -> !affected.contains(node.getKey()))
        .mapToInt(node -> node.getValue().guests.size())
        .sum();
  }

  /** A simulation that omits the bystanders, except those on these nodes. */
  FailureSimulation simulation(Set<NodeName> affected, ForecastTimings pace) {
    List<ServiceId> kept = new ArrayList<>(others);
    Map<NodeName, List<ServiceId>> omitted = new HashMap<>();
    Map<NodeName, Long> bytes = new HashMap<>();
    byNode.forEach((node, there) -> {
      if (affected.contains(node)) {
        kept.addAll(there.guests);
      } else if (!there.guests.isEmpty()) {
        omitted.put(node, there.guests);
        bytes.put(node, there.memoryBytes);
      }
    });
    Collections.sort(kept);
    PlacementReading given = situation.placement();
    PlacementReading counted =
        given
            .with(loads(omitted))
            .with(given.replicas().with(given.replicas().memory().omitting(bytes)));
    return new FailureSimulation(situation.only(kept, counted), pace);
  }

  /** Counts these services, or lists them as guests outside HA. */
  private PlacementReading.Loads loads(Map<NodeName, List<ServiceId>> omitted) {
    PlacementReading.Loads given = situation.placement().loads();
    Map<NodeName, Integer> counts = new HashMap<>();
    omitted.forEach((node, there) -> counts.put(node, there.size()));
    SortedMap<ServiceId, PlacementReading.Guest> guests = new TreeMap<>(given.guests());
    if (situation.placement().settings().effectiveMode() == SchedulerMode.BASIC) {
      return given.with(guests, counts);
    }
    // Without a node's load, the scheduler counts the guests.
    boolean summed = exactSums && given.sizes().keySet().containsAll(situation.online());
    Map<ServiceId, Demand> maxima = new MapDraft<>(given.maxima());
    omitted.forEach((node, there) -> {
      PlacementReading.Guest running = new PlacementReading.Guest(node, true);
      if (summed && maxima.containsKey(there.getFirst())) {
        guests.put(there.getFirst(), running);
        maxima.put(there.getFirst(), sum(there, given.maxima()));
      } else {
        there.forEach(sid -> guests.put(sid, running));
      }
    });
    return new PlacementReading.Loads(
        given.sizes(), given.measured(), Values.sorted(maxima), given.taken(), guests);
  }

  private static Demand sum(List<ServiceId> guests, Map<ServiceId, Demand> sizes) {
    Demand sum = Demand.NONE;
    for (ServiceId sid : guests) {
      sum = sum.plus(sizes.getOrDefault(sid, Demand.NONE));
    }
    return sum;
  }
}
