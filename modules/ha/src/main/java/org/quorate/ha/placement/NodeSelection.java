package org.quorate.ha.placement;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.rules.NonStrictRules;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * Chooses the node for a service: by rules first, then its current node, then non-strict rules,
 * then its site, then node load. A replicated guest in recovery uses its own disks if its node is
 * back, and otherwise the newest replica that the rules allow; site and load decide only between
 * replicas of the same recovery point.
 *
 * @param rules in effect
 * @param usage the online nodes and their load
 * @param services all records, as of this point in the round
 * @param sites of the nodes: a service that must leave its node stays near its users and disks if
 *     possible
 * @param replicas orders the nodes for a guest in recovery; the rules are already narrowed by it
 * @param eligibility names the nodes to avoid; the rules already exclude those that are barred
 * @param nonStrict decide only where a service goes that has to be placed anyway
 */
public record NodeSelection(
    CompiledRules rules,
    Usage usage,
    Map<ServiceId, ServiceRecord> services,
    Sites sites,
    ReplicaPlacement replicas,
    Eligibility eligibility,
    NonStrictRules nonStrict) {

  /** For a healthy single-site cluster without replicas. */
  public NodeSelection(CompiledRules rules, Usage usage, Map<ServiceId, ServiceRecord> services) {
    this(
        rules,
        usage,
        services,
        Sites.NONE,
        ReplicaPlacement.NONE,
        Eligibility.ALL,
        NonStrictRules.NONE);
  }

  /**
   * The result of a selection.
   *
   * @param node empty if no node is eligible
   * @param scored false if nodes had to be compared but the service's load is unknown, so they were
   *     ordered by name
   */
  public record Choice(Optional<NodeName> node, boolean scored) {
    static Choice of(NodeName node) {
      return new Choice(Optional.of(node), true);
    }
  }

  /**
   * Chooses the node.
   *
   * @param failback the service may leave its node for a better one
   */
  public Choice choose(
      ServiceId sid, ServiceRecord service, boolean failback, Preference preference) {
    return avoidingImpaired(sid, service, failback, preference)
        .orElse(this)
        .best(sid, service, failback, preference);
  }

  /**
   * The selection without the avoided nodes, if one of them would be chosen and another node will
   * do. The newest replica and the service's partners are worth waiting for.
   */
  Optional<NodeSelection> avoidingImpaired(
      ServiceId sid, ServiceRecord service, boolean failback, Preference preference) {
    Set<NodeName> avoided = eligibility.avoided(sid, rules);
    return avoided.isEmpty()
        ? Optional.empty()
        : without(avoided, sid, service, failback, preference)
            .filter(narrowed -> !overloads(narrowed, sid, service, failback, preference))
            .or(() -> without(eligibility.unusable(sid, rules), sid, service, failback, preference))
            .or(() -> without(eligibility.starts().stalled(), sid, service, failback, preference));
  }

  /** A node that is only at risk is better than one without memory for the guest. */
  private boolean overloads(
      NodeSelection narrowed,
      ServiceId sid,
      ServiceRecord service,
      boolean failback,
      Preference preference) {
    Predicate<NodeName> fits =
        node ->
            node.equals(service.node())
                || replicas.memory().shortage(sid, node, services).isEmpty();
    return narrowed.best(sid, service, failback, preference).node().filter(fits).isEmpty()
        && best(sid, service, failback, preference).node().filter(fits).isPresent();
  }

  private Optional<NodeSelection> without(
      Set<NodeName> avoided,
      ServiceId sid,
      ServiceRecord service,
      boolean failback,
      Preference preference) {
    if (avoided.isEmpty()) {
      return Optional.empty();
    }
    Set<NodeName> healthy = new HashSet<>(usage.nodes());
    healthy.removeAll(avoided);
    healthy.add(service.node());
    NodeName first = best(sid, service, failback, preference).node().orElse(service.node());
    // Partners on an impaired node can come to a running guest, but not those on a stalled one.
    boolean joins = preference != Preference.NONE || eligibility.starts().stalled().contains(first);
    if (healthy.contains(first)
        || (joins
            && AffinityNodes.of(sid, rules, usage.nodes(), services)
                .together()
                .containsKey(first))) {
      return Optional.empty();
    }
    NodeSelection narrowed =
        new NodeSelection(
            rules.within(Map.of(sid, healthy)),
            usage,
            services,
            sites,
            replicas,
            Eligibility.ALL,
            nonStrict);
    return narrowed
        .best(sid, service, failback, preference)
        .node()
        .filter(other -> preference != Preference.TRY_NEXT || !other.equals(service.node()))
        .filter(other ->
            !replicas.isInRecovery(sid, service)
                || replicas.newest(sid, new TreeSet<>(Set.of(first, other))).contains(other))
        .map(other -> narrowed);
  }

  Choice best(ServiceId sid, ServiceRecord service, boolean failback, Preference preference) {
    SortedSet<NodeName> online = usage.nodes();
    NodeName current = service.node();
    if (preference == Preference.NONE && rules.areSilentOn(sid)) {
      NodeName home = failback ? service.maintenanceNode() : null;
      if (home != null && online.contains(home)) {
        return Choice.of(home);
      }
      if (online.contains(current)) { // the common case for almost every service
        return Choice.of(current);
      }
    }
    SortedSet<NodeName> preferred = rules.preferred(sid, online);
    if (preferred.isEmpty()) {
      return new Choice(Optional.empty(), true);
    }
    AffinityNodes neighbours = AffinityNodes.of(sid, rules, online, services);
    if (resumesOnOwnDisks(sid, service, neighbours)) {
      return Choice.of(current);
    }
    if (preference == Preference.NONE
        && !failback
        && online.contains(current)
        && rules.allows(sid, current)
        && (neighbours.together().containsKey(current) || !neighbours.apart().contains(current))) {
      return Choice.of(current);
    }
    if (preference == Preference.TRY_NEXT) {
      service.failedNodes().forEach(preferred::remove);
    }
    preferred.removeAll(neighbours.apart());
    gather(preferred, neighbours.together());
    if (replicas.isInRecovery(sid, service)) {
      preferred = replicas.newest(sid, replicas.fitting(sid, preferred, services));
    }
    NodeName fallback = service.maintenanceNode();
    if (fallback != null && preferred.contains(fallback)) {
      return Choice.of(fallback);
    }
    if (preference == Preference.NONE && preferred.contains(current)) {
      return Choice.of(current);
    }
    return preferred.isEmpty()
        ? new Choice(Optional.empty(), true)
        : byScore(sid, current, preference, leastViolating(sid, preferred));
  }

  /**
   * The candidates that suit the non-strict rules best. These never lead to a node that lacks
   * memory.
   */
  SortedSet<NodeName> leastViolating(ServiceId sid, SortedSet<NodeName> candidates) {
    if (nonStrict.services().isEmpty()) {
      return candidates;
    }
    List<ServiceId> bundle = Bundles.following(sid, rules, services);
    if (bundle.stream().noneMatch(nonStrict.services()::contains)) {
      return candidates;
    }
    Violations violations = new Violations(nonStrict, services, usage.nodes());
    TreeMap<Integer, SortedSet<NodeName>> byCount = new TreeMap<>();
    for (NodeName node : candidates) {
      if (Bundles.fits(bundle, node, replicas.memory(), services)) {
        byCount.computeIfAbsent(violations.on(node, bundle), _ -> new TreeSet<>()).add(node);
      }
    }
    return byCount.isEmpty() ? candidates : byCount.firstEntry().getValue();
  }

  /**
   * Resuming on its own disks loses no writes, so the guest migrates to a preferred node
   * afterwards.
   */
  boolean resumesOnOwnDisks(ServiceId sid, ServiceRecord service, AffinityNodes neighbours) {
    NodeName own = service.node();
    return replicas.isInRecovery(sid, service)
        && usage.nodes().contains(own)
        && rules.allows(sid, own)
        && !neighbours.apart().contains(own);
  }

  /**
   * Keeps only the node with the most positive affinity partners, if a node with partners is
   * eligible.
   */
  private static void gather(SortedSet<NodeName> preferred, SortedMap<NodeName, Integer> together) {
    NodeName most = null;
    for (Map.Entry<NodeName, Integer> entry : together.entrySet()) {
      if (preferred.contains(entry.getKey())
          && (most == null || entry.getValue() > together.getOrDefault(most, 0))) {
        most = entry.getKey();
      }
    }
    if (most != null) {
      preferred.retainAll(List.of(most));
    }
  }

  private Choice byScore(
      ServiceId sid, NodeName current, Preference preference, SortedSet<NodeName> preferred) {
    Optional<? extends Map<NodeName, Double>> known = usage.scoresToStart(sid);
    Map<NodeName, Double> scores = known.isPresent() ? known.get() : Map.of();
    Rank here =
        preference == Preference.TRY_NEXT && preferred.contains(current)
            ? rank(current, current, scores)
            : null;
    Rank best = null;
    Rank next = null;
    for (NodeName node : preferred) {
      Rank rank = rank(node, current, scores);
      best = rank.precedes(best) ? rank : best;
      next = here != null && here.precedes(rank) && rank.precedes(next) ? rank : next;
    }
    return new Choice(
        Optional.ofNullable(next == null ? best : next).map(Rank::node), known.isPresent());
  }

  private Rank rank(NodeName node, NodeName current, Map<NodeName, Double> scores) {
    Double score = scores.get(node);
    return new Rank(sites.together(current, node), score == null ? 0 : score, node);
  }

  private record Rank(boolean sameSite, double score, NodeName node) {
    boolean precedes(@Nullable Rank other) {
      if (other == null || sameSite != other.sameSite) {
        return other == null || sameSite;
      }
      int byScore = Double.compare(score, other.score);
      return (byScore != 0 ? byScore : node.compareTo(other.node)) < 0;
    }
  }
}
