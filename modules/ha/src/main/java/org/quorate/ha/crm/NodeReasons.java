package org.quorate.ha.crm;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.NodePresence;
import org.quorate.ha.placement.Bundles;
import org.quorate.ha.placement.Ranking;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.ReplicatedGuest;
import org.quorate.ha.placement.Violations;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.rules.Rule;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Formats a {@link Ranking.Verdict} as text for the manager's log, explanations and forecasts. */
public record NodeReasons(
    Compilation rules,
    PlacementReading placement,
    Map<NodeName, NodeState> nodes,
    Map<ServiceId, ServiceRecord> services,
    Function<NodeName, NodePresence> presence) {
  /**
   * Event with {@code service}, {@code at} and {@code why}: recovery skipped a newer replica on
   * that node.
   */
  public static final String REPLICA_PASSED_OVER = "replica_passed_over";

  public static final Message OFFLINE = NodePresence.OFFLINE.phrase();
  public static final Message WITHOUT_CLUSTERFS = NodePresence.WITHOUT_CLUSTERFS.phrase();

  /** A phrase whose subject is the verdict's node. */
  public Message of(ServiceId sid, ServiceRecord record, Ranking.Verdict verdict) {
    NodeName node = verdict.node();
    if (presence.apply(node) == NodePresence.WITHOUT_CLUSTERFS) {
      return WITHOUT_CLUSTERFS;
    }
    ReplicaPlacement replicas = placement.replicas();
    return switch (verdict.finding()) {
      case OFFLINE -> offline(node);
      case FORBIDDEN ->
          rules.compiled().allows(sid, node)
              ? replicas
                  .refusal(sid, record, node)
                  .or(() -> placement.eligibility().barrier(sid, record, node, rules.compiled()))
                  .orElse(Message.of("placement.disks-unreachable", "cannot reach its disks"))
              : Message.of(
                  "placement.forbidden", "is not allowed by rule {rules}", nodeRule(rules, sid));
      case LOWER_PRIORITY ->
          withReplica(
              sid,
              node,
              Message.of(
                  "placement.lower-priority",
                  "has a lower priority in rule {rules}",
                  nodeRule(rules, sid)));
      case AVOIDED ->
          withReplica(
              sid,
              node,
              placement
                  .eligibility()
                  .objection(sid, node, rules.compiled())
                  .orElse(Message.of("placement.impaired", "is impaired")));
      case FAILED -> Message.of("placement.start-failed", "failed to start it");
      case APART ->
          Message.of(
              "placement.kept-apart",
              "runs {partners}, which rule {rules} keeps separate from it",
              verdict.partners(),
              partnerRule(rules, sid, verdict.partners()));
      case TOGETHER_ELSEWHERE ->
          Message.of(
              "placement.kept-together",
              "does not run {partners}, which rule {rules} keeps together with it",
              verdict.partners(),
              partnerRule(rules, sid, verdict.partners()));
      case NO_MEMORY ->
          Message.of(
              "placement.lacks",
              "has {shortage}",
              replicas.memory().shortage(sid, node, services).orElseThrow());
      case OLDER_REPLICA ->
          withReplica(
              sid, node, Message.of("placement.older-replica", "has older data than another node"));
      case LESS_PREFERRED -> withReplica(sid, node, lessPreferred(sid, node));
      case OTHER_SITE ->
          withReplica(
              sid,
              node,
              placement
                  .sites()
                  .of(node)
                  .map(site ->
                      Message.of(
                          "placement.other-site",
                          "is at site '{site}', and nodes at the guest's own site are preferred",
                          site))
                  .orElse(
                      Message.of(
                          "placement.unknown-site",
                          "is at no known site, and nodes at the guest's own site are preferred")));
      case ELIGIBLE ->
          withReplica(sid, node, eligible(verdict.score()))
              .then(
                  "; ",
                  placement
                      .impairments()
                      .of(sid, node)
                      .findFirst()
                      .map(one -> Message.of("placement.also", "it {phrase}", one.phrase()))
                      .orElse(Message.EMPTY));
    };
  }

  private Message lessPreferred(ServiceId sid, NodeName node) {
    List<ServiceId> bundle = Bundles.following(sid, rules.compiled(), services);
    Set<NodeName> online = new HashSet<>(nodes.keySet());
    online.removeIf(other -> nodes.get(other) != NodeState.ONLINE);
    List<String> violated =
        new Violations(placement.rules().nonStrict(), services, online).rulesOn(node, bundle);
    return placement
        .replicas()
        .memory()
        .shortage(sid, node, Bundles.movedTo(node, bundle, services))
        .map(why -> Message.of("placement.lacks", "has {shortage}", why))
        .orElse(
            violated.isEmpty()
                ? Message.of("placement.eligible", "is eligible")
                : Message.of(
                    "placement.eligible-less-suitable",
                    "is eligible, but less suitable for non-strict rule {rules}",
                    quoted(violated)));
  }

  /**
   * Appends the state of the replica on that node; the age of an incomplete replica is meaningless.
   */
  private Message withReplica(ServiceId sid, NodeName node, Message verdict) {
    ReplicaPlacement replicas = placement.replicas();
    Optional<Long> minutes = replicas.minutes(sid, node);
    return replicas
        .replica(sid, node)
        .map(replica ->
            replica.canStart()
                ? Message.of(
                    "placement.replica", "its replica there is {age}", ReplicatedGuest.age(minutes))
                : Message.of(
                    "placement.replica-incomplete",
                    "no failover, its replica is incomplete: {gaps}",
                    replica.gapsMessage()))
        .map(state -> verdict.then("; ", state))
        .orElse(verdict);
  }

  private Message offline(NodeName node) {
    NodeState state = nodes.get(node);
    if (state == null) {
      return Message.of("placement.unknown-node", "is not known to the HA manager yet");
    }
    return switch (state) {
      case MAINTENANCE -> Message.of("placement.maintenance", "is in maintenance");
      case FENCE -> Message.of("placement.being-fenced", "is being fenced");
      case GONE -> Message.of("placement.not-a-member", "is no longer a cluster member");
      case UNKNOWN, ONLINE -> OFFLINE;
    };
  }

  private Message eligible(@Nullable Double score) {
    if (score == null) {
      return Message.of("placement.eligible", "is eligible");
    }
    return placement.settings().effectiveMode() == SchedulerMode.BASIC
        ? Message.of(
            "placement.eligible-by-count",
            "is eligible ({count} {count|service|services} there)",
            Math.round(score))
        : Message.of(
            "placement.eligible-by-score",
            "is eligible (score {score}, lower is better)",
            Message.decimal(score, 4));
  }

  /** The service's node affinity rule, by its configured name. */
  private static String nodeRule(Compilation rules, ServiceId sid) {
    return quoted(
        rules.rules().stream()
            .filter(rule -> !rule.disabled() && rule.resources().contains(sid))
            .filter(NodeAffinityRule.class::isInstance)
            .map(Rule::id)
            .toList());
  }

  private static String partnerRule(Compilation rules, ServiceId sid, List<ServiceId> partners) {
    return quoted(
        rules.rules().stream()
            .filter(rule -> !rule.disabled() && rule.resources().contains(sid))
            .filter(rule -> partners.stream().anyMatch(rule.resources()::contains))
            .filter(ResourceAffinityRule.class::isInstance)
            .map(Rule::id)
            .toList());
  }

  /** Formats the names of rules as a list within a sentence. */
  public static String quoted(List<String> ids) {
    return ids.stream().map(id -> "'" + id + "'").collect(Collectors.joining(", "));
  }
}
