package org.quorate.ha.crm;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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

  /** A phrase whose subject is the verdict's node. */
  public String of(ServiceId sid, ServiceRecord record, Ranking.Verdict verdict) {
    NodeName node = verdict.node();
    if (presence.apply(node) == NodePresence.WITHOUT_CLUSTERFS) {
      return NodePresence.WITHOUT_CLUSTERFS.phrase();
    }
    ReplicaPlacement replicas = placement.replicas();
    return switch (verdict.finding()) {
      case OFFLINE -> offline(node);
      case FORBIDDEN ->
          rules.compiled().allows(sid, node)
              ? replicas
                  .refusal(sid, record, node)
                  .or(() -> placement.eligibility().barrier(sid, record, node, rules.compiled()))
                  .orElse("cannot reach its disks")
              : "is not allowed by rule " + nodeRule(rules, sid);
      case LOWER_PRIORITY ->
          "has a lower priority in rule " + nodeRule(rules, sid) + replica(sid, node);
      case AVOIDED ->
          placement.eligibility().objection(sid, node, rules.compiled()).orElse("is impaired")
              + replica(sid, node);
      case FAILED -> "failed to start it";
      case APART ->
          "runs "
              + names(verdict.partners())
              + ", which rule "
              + partnerRule(rules, sid, verdict.partners())
              + " keeps separate from it";
      case TOGETHER_ELSEWHERE ->
          "does not run "
              + names(verdict.partners())
              + ", which rule "
              + partnerRule(rules, sid, verdict.partners())
              + " keeps together with it";
      case NO_MEMORY -> "has " + replicas.memory().shortage(sid, node, services).orElseThrow();
      case OLDER_REPLICA -> "has older data than another node" + replica(sid, node);
      case LESS_PREFERRED -> lessPreferred(sid, node) + replica(sid, node);
      case OTHER_SITE ->
          "is at "
              + placement
                  .sites()
                  .of(node)
                  .map(site -> "site '" + site + "'")
                  .orElse("no known site")
              + ", and nodes at the guest's own site are preferred"
              + replica(sid, node);
      case ELIGIBLE ->
          "is eligible"
              + score(verdict.score())
              + replica(sid, node)
              + placement
                  .impairments()
                  .of(sid, node)
                  .findFirst()
                  .map(one -> "; it " + one.phrase())
                  .orElse("");
    };
  }

  private String lessPreferred(ServiceId sid, NodeName node) {
    List<ServiceId> bundle = Bundles.following(sid, rules.compiled(), services);
    Set<NodeName> online = new HashSet<>(nodes.keySet());
    online.removeIf(other -> nodes.get(other) != NodeState.ONLINE);
    List<String> violated =
        new Violations(placement.rules().nonStrict(), services, online).rulesOn(node, bundle);
    return placement
        .replicas()
        .memory()
        .shortage(sid, node, Bundles.movedTo(node, bundle, services))
        .map(why -> "has " + why)
        .orElse(
            violated.isEmpty()
                ? "is eligible"
                : "is eligible, but less suitable for non-strict rule " + quoted(violated));
  }

  /** A suffix about the replica on that node; the age of an incomplete replica is meaningless. */
  private String replica(ServiceId sid, NodeName node) {
    ReplicaPlacement replicas = placement.replicas();
    Optional<Long> minutes = replicas.minutes(sid, node);
    return replicas
        .replica(sid, node)
        .map(
            replica ->
                replica.canStart()
                    ? "; its replica there is " + ReplicatedGuest.ageText(minutes)
                    : "; no failover, its replica is incomplete: " + replica.gapsText())
        .orElse("");
  }

  private String offline(NodeName node) {
    NodeState state = nodes.get(node);
    if (state == null) {
      return "is not known to the HA manager yet";
    }
    return switch (state) {
      case MAINTENANCE -> "is in maintenance";
      case FENCE -> "is being fenced";
      case GONE -> "is no longer a cluster member";
      case UNKNOWN, ONLINE -> NodePresence.OFFLINE.phrase();
    };
  }

  private String score(@Nullable Double score) {
    if (score == null) {
      return "";
    }
    return placement.settings().effectiveMode() == SchedulerMode.BASIC
        ? String.format(Locale.ROOT, " (%.0f %s there)", score, score == 1 ? "service" : "services")
        : String.format(Locale.ROOT, " (score %.4f, lower is better)", score);
  }

  /** Formats the names as a list within a sentence. */
  public static String names(List<ServiceId> services) {
    return services.stream().map(ServiceId::toString).collect(Collectors.joining(", "));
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
