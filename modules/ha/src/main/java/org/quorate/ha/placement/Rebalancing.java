package org.quorate.ha.placement;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.rules.NonStrictRules;
import org.quorate.ha.scheduling.CandidateMove;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.NodeLoad;
import org.quorate.ha.scheduling.RatedMigration;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.scheduling.Scores;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Migrates a running service, with its positive affinity partners, after a load imbalance has
 * lasted several rounds. Its only state is the number of rounds of imbalance so far.
 *
 * <pre>
 * not asked for, basic mode, or a service moves or is to move | rounds stay  | nothing
 * imbalance within the threshold                              | rounds := 0  | nothing
 * imbalance, fewer rounds than the hold duration              | rounds + 1   | nothing
 * imbalance for the hold duration                             | rounds := 0  | the best migration
 * </pre>
 *
 * <p>A service whose {@code auto-rebalance} is off is not moved, and neither is one that it would
 * follow; its load still counts. A node under lasting pressure is no target, and gives up guests
 * also within the threshold. Each move must still reduce the imbalance, so none is undone.
 */
public final class Rebalancing {
  private Rebalancing() {}

  /** The rebalancing decision. */
  public sealed interface Outcome {
    /** Nothing to do in this round. */
    record Nothing() implements Outcome {}

    /**
     * Rebalancing is impossible because this service's node is not online, so its load is unknown.
     *
     * @param reason {@code leader_not_in_usage} or {@code resource_not_in_usage}
     */
    record Failed(String reason, ServiceId service) implements Outcome {}

    /** Migrate the service, as if a user had requested it. */
    record Move(ServiceId leader, NodeName target, double before, double after)
        implements Outcome {}
  }

  /** The outcome of a round. */
  public record Step(int rounds, Outcome outcome) {}

  /**
   * Runs one round.
   *
   * @param rounds of imbalance so far; 0 for a new master
   * @param configs determine which services may migrate; a service without one may
   * @param eligibility names the nodes to avoid, and those under pressure
   * @param nonStrict no move adds to their violations
   */
  public static Step step(
      int rounds,
      SchedulerSettings settings,
      Usage usage,
      CompiledRules rules,
      Map<ServiceId, ServiceRecord> services,
      Map<ServiceId, ServiceConfig> configs,
      Eligibility eligibility,
      NonStrictRules nonStrict) {
    SortedMap<NodeName, NodeLoad> loads = usage.balancedLoads();
    if (!settings.autoRebalance() || loads.isEmpty() || isAnyMoving(services)) {
      return new Step(rounds, new Outcome.Nothing());
    }
    double before = Scores.imbalance(loads);
    if (before == 0 || (before <= settings.threshold() && pressured(eligibility).isEmpty())) {
      return new Step(0, new Outcome.Nothing());
    }
    if (rounds + 1 < settings.holdRounds()) {
      return new Step(rounds + 1, new Outcome.Nothing());
    }
    return new Step(
        0, best(loads, before, settings, usage, rules, services, configs, eligibility, nonStrict));
  }

  /** False if the round after so many rounds of imbalance is sure to look at no single service. */
  public static boolean mayChoose(int rounds, SchedulerSettings settings) {
    return settings.autoRebalance()
        && settings.effectiveMode() != SchedulerMode.BASIC
        && rounds + 1 >= settings.holdRounds();
  }

  private static Set<NodeName> pressured(Eligibility eligibility) {
    return eligibility.impairments().pressured(Set.of(Impairment.Stage.CONFIRMED));
  }

  private static boolean isAnyMoving(Map<ServiceId, ServiceRecord> services) {
    return services.values().stream()
        .anyMatch(service ->
            service.state() == ServiceState.MIGRATE
                || service.state() == ServiceState.RELOCATE
                || (!service.command().isEmpty() && !service.command().getFirst().equals("stop")));
  }

  private static Outcome best(
      SortedMap<NodeName, NodeLoad> loads,
      double before,
      SchedulerSettings settings,
      Usage usage,
      CompiledRules rules,
      Map<ServiceId, ServiceRecord> services,
      Map<ServiceId, ServiceConfig> configs,
      Eligibility eligibility,
      NonStrictRules nonStrict) {
    Set<NodeName> stalled = eligibility.starts().stalled();
    Set<NodeName> pressured = pressured(eligibility);
    Set<NodeName> busy =
        new HashSet<>(eligibility.impairments().pressured(Set.of(Impairment.Stage.values())));
    usage.nodes().stream().filter(eligibility.impairments()::mayReset).forEach(busy::add);
    Violations violations = new Violations(nonStrict, services, usage.nodes());
    List<CandidateMove> migrations = new ArrayList<>();
    for (Map.Entry<ServiceId, SortedSet<ServiceId>> bundle :
        Bundles.of(services, rules).entrySet()) {
      ServiceId leader = bundle.getKey();
      if (movingWith(leader, rules, services)
          .anyMatch(sid -> isPinned(configs.get(sid)) || stalled.contains(node(services, sid)))) {
        continue;
      }
      SortedSet<NodeName> targets = rules.preferred(leader, usage.nodes());
      targets.removeAll(AffinityNodes.of(leader, rules, usage.nodes(), services).apart());
      for (ServiceId follower : rules.positive(leader)) {
        // Followers share the leader's node affinity, but not its replicas.
        targets.removeIf(target -> !rules.allows(follower, target));
      }
      NodeName source = node(services, leader);
      targets.remove(source);
      targets.removeAll(busy);
      int violated = violations.on(source, bundle.getValue());
      targets.removeIf(target -> violations.on(target, bundle.getValue()) > violated);
      targets.removeAll(eligibility.avoided(leader, rules));
      targets.removeIf(eligibility.impairments()::awaitsReadings);
      if (targets.isEmpty() || (before <= settings.threshold() && !pressured.contains(source))) {
        continue;
      }
      Demand load = Demand.NONE;
      for (ServiceId member : bundle.getValue()) {
        Optional<Demand> demand = usage.balancedDemand(member);
        if (demand.isEmpty()) {
          String who = member.equals(leader) ? "leader" : "resource";
          return new Outcome.Failed(who + "_not_in_usage", member);
        }
        load = load.plus(demand.get());
      }
      for (NodeName target : targets) {
        migrations.add(new CandidateMove(leader, source, target, load));
      }
    }
    List<RatedMigration> best = Scores.best(loads, migrations, settings.method(), 1);
    if (best.isEmpty()) {
      return new Outcome.Nothing();
    }
    double after = best.getFirst().imbalance();
    if ((before - after) / before < settings.margin()) {
      return new Outcome.Nothing();
    }
    CandidateMove migration = best.getFirst().migration();
    return new Outcome.Move(migration.leader(), migration.target(), before, after);
  }

  /** The leader's positive affinity partners follow it, whether or not they are running. */
  private static Stream<ServiceId> movingWith(
      ServiceId leader, CompiledRules rules, Map<ServiceId, ServiceRecord> services) {
    return Stream.concat(
        Stream.of(leader), rules.positive(leader).stream().filter(services::containsKey));
  }

  private static boolean isPinned(@Nullable ServiceConfig config) {
    return config != null && !config.autoRebalance();
  }

  private static NodeName node(Map<ServiceId, ServiceRecord> services, ServiceId sid) {
    ServiceRecord record = services.get(sid);
    if (record == null) {
      throw new IllegalStateException(sid + " is the leader of a bundle but has no record");
    }
    return record.node();
  }
}
