package org.quorate.ha.crm;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.placement.NodeSelection;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.placement.Ranking;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.ReplicatedGuest;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.scheduling.Occupancy;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.replication.ReplicaState;

/** The node load in this round, and node selection based on it. */
final class RoundScheduling {
  private final ManagerRound round;
  private final SchedulerSettings settings;

  /** The nodes' load; computed on first use in this round, null until then. */
  private @Nullable Usage usage;

  RoundScheduling(ManagerRound round) {
    this.round = round;
    this.settings = round.reading.placement().settings();
  }

  SchedulerSettings settings() {
    return settings;
  }

  boolean balancesOnStart() {
    return settings.rebalanceOnStart();
  }

  /** Reports a change of scheduler mode; an unknown mode is reported in every round. */
  void lookAtMode(SchedulerMode before) {
    SchedulerMode now = settings.effectiveMode();
    if (now != before) {
      round.report(HaEvent.of("scheduler_mode", "from", before.text(), "mode", now.text()));
    }
    if (!settings.isModeKnown()) {
      round.report(HaEvent.problem("unknown_scheduler_mode", "mode", settings.mode()));
    }
  }

  /** Builds the load model once per round, after the services are known. */
  void loadServices() {
    TreeSet<NodeName> online = new TreeSet<>(round.nodes.keySet());
    online.removeIf(node -> !round.isOnline(node));
    PlacementReading placement = round.reading.placement();
    Usage empty = usageOf(online).orElseGet(() -> Usage.basic(online));
    if (settings.effectiveMode() != SchedulerMode.BASIC) {
      usage = empty;
      // A service of unknown size is reported in every round.
      round.services.forEach((sid, _) -> {
        if (!placement.loads().maxima().containsKey(sid)) {
          moved(sid);
        }
      });
    }
    usage = ClusterLoad.filled(empty, placement, round.services);
  }

  private Optional<Usage> usageOf(SortedSet<NodeName> online) {
    Optional<Usage> by = ClusterLoad.empty(round.reading.placement(), online);
    if (by.isEmpty()) {
      round.report(
          HaEvent.problem("scheduler_init_failed", "mode", settings.effectiveMode().text()));
    }
    return by;
  }

  Usage usage() {
    return Objects.requireNonNull(usage, "the load must be known before services are placed");
  }

  /** Called when the service's record has changed. */
  void moved(ServiceId sid) {
    if (!usage().put(sid, Occupancy.of(round.record(sid), usage().nodes()))) {
      round.report(HaEvent.problem("usage_add_failed", "service", sid));
    }
  }

  /** The node for the service; empty when none is eligible. */
  Optional<NodeName> choose(ServiceId sid, Preference preference) {
    ServiceRecord service = round.record(sid);
    Optional<NodeName> able =
        switch (preference) {
          case NONE -> nodeThatCanStart(sid, service);
          case TRY_NEXT -> round.impairments.restartTarget(sid);
          case BEST_SCORE -> Optional.empty();
        };
    if (able.isPresent()) {
      return able;
    }
    if (preference == Preference.NONE && staysWithoutBeingAsked(sid, service)) {
      return Optional.of(service.node());
    }
    ServiceConfig config = round.configs.get(sid);
    boolean failback = config == null || config.failback();
    NodeSelection.Choice choice = selection(sid).choose(sid, service, failback, preference);
    if (!choice.scored()) {
      round.report(HaEvent.problem("scoring_failed", "service", sid));
    }
    boolean canWait =
        preference == Preference.NONE && service.running() && round.isOnline(service.node());
    Impairments impairments = round.reading.placement().impairments();
    return choice
        .node()
        .map(node -> canWait && impairments.awaitsReadings(node) ? service.node() : node);
  }

  /** The best of these nodes that the service may go to. */
  Optional<NodeName> chooseAmong(ServiceId sid, Set<NodeName> nodes, Preference preference) {
    return nodes.isEmpty()
        ? Optional.empty()
        : selection(sid, rules(sid).within(Map.of(sid, nodes)))
            .choose(sid, round.record(sid), true, preference)
            .node();
  }

  /** For a guest whose start is blocked on its node: another node that reported no obstacle. */
  private Optional<NodeName> nodeThatCanStart(ServiceId sid, ServiceRecord service) {
    Set<NodeName> ready =
        round.reading.placement().eligibility().verifiedToStart(sid, service.node());
    ServiceConfig config = round.configs.get(sid);
    if (ready.isEmpty() || config == null || config.maxRelocate() == 0) {
      return Optional.empty();
    }
    return chooseAmong(sid, ready, Preference.BEST_SCORE);
  }

  /** Whether the service is temporarily unable to go to the node. */
  boolean isAvoidedForNow(ServiceId sid, NodeName node) {
    PlacementReading placement = round.reading.placement();
    return round.failedMigrations.isPaused(sid, node, round.reading.nowMs())
        || placement.eligibility().isUnfitForNow(sid, node, round.rules.compiled());
  }

  /**
   * The rules without the targets of the service's recently failed migrations; recovery is exempt.
   */
  private CompiledRules rules(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    CompiledRules rules = round.rules.withinReplicas(sid, service);
    if (service.state() == ServiceState.RECOVERY || round.failedMigrations.pauses().isEmpty()) {
      return rules;
    }
    Set<NodeName> open = new HashSet<>(round.nodes.keySet());
    boolean fewer =
        open.removeIf(node ->
            !node.equals(service.node())
                && round.failedMigrations.isPaused(sid, node, round.reading.nowMs()));
    return fewer ? rules.within(Map.of(sid, open)) : rules;
  }

  private NodeSelection selection(ServiceId sid) {
    return selection(sid, rules(sid));
  }

  private NodeSelection selection(ServiceId sid, CompiledRules rules) {
    return round.reading.placement().selection(rules, usage(), round.services);
  }

  /** Reports the replica that the service is about to be recovered from, and every newer one. */
  void reportReplica(ServiceId sid, NodeName chosen) {
    PlacementReading placement = round.reading.placement();
    ReplicaPlacement replicas = placement.replicas();
    if (replicas.replica(sid, chosen).isEmpty()) {
      return;
    }
    if (replicas.replica(sid, chosen).filter(ReplicaState::current).isPresent()) {
      round.report(HaEvent.of("current_replica_chosen", "service", sid, "at", chosen));
      return;
    }
    String age = ReplicatedGuest.ageText(replicas.minutes(sid, chosen));
    round.report(HaEvent.of("replica_chosen", "service", sid, "at", chosen, "age", age));
    List<NodeName> newer =
        replicas.newerThan(sid, chosen).stream().map(ReplicaState::node).toList();
    if (newer.isEmpty()) {
      return;
    }
    NodeReasons reasons =
        new NodeReasons(
            round.rules.named(), placement, round.nodes, round.services, round::presence);
    ServiceRecord service = round.record(sid);
    Ranking ranking =
        Ranking.of(selection(sid), sid, service, true, Preference.BEST_SCORE, Set.copyOf(newer));
    for (Ranking.Verdict verdict : ranking.verdicts()) {
      Message why = reasons.of(sid, service, verdict);
      round.report(
          HaEvent.of(
              NodeReasons.REPLICA_PASSED_OVER, "service", sid, "at", verdict.node(), "why", why));
    }
  }

  /**
   * The fast path for almost all services: no rule, no pending return after maintenance, and the
   * node is online. Replicas are irrelevant, since the service has its disks on that node.
   */
  private boolean staysWithoutBeingAsked(ServiceId sid, ServiceRecord service) {
    return service.maintenanceNode() == null
        && usage().nodes().contains(service.node())
        && !round.rules.compiled().mentions(sid);
  }
}
