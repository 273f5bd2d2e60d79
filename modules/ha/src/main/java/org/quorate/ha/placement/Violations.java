package org.quorate.ha.placement;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.quorate.ha.rules.NonStrictRules;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.scheduling.Occupancy;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Counts the violations of non-strict rules in one state of the cluster. Each pair of a rule's
 * guests is one violation if they share a node against a negative rule, or do not against a
 * positive one. A migrating guest counts on its target; one that is stopped or not on an online
 * node does not count.
 */
public final class Violations {
  private final NonStrictRules rules;
  private final Map<ServiceId, ServiceRecord> services;
  private final Set<NodeName> online;

  /** How many of each rule's guests are on each node; filled on demand. */
  private final Map<String, Map<NodeName, Integer>> counts = new HashMap<>();

  public Violations(
      NonStrictRules rules, Map<ServiceId, ServiceRecord> services, Set<NodeName> online) {
    this.rules = rules;
    this.services = services;
    this.online = online;
  }

  /** The violations between these guests and all others, if these were on that node. */
  public int on(NodeName node, Collection<ServiceId> bundle) {
    return bundle.stream()
        .flatMap(sid -> rules.about(sid).stream())
        .mapToInt(rule -> count(rule, node, bundle))
        .sum();
  }

  /** The names of the rules that these guests would violate on that node. */
  public List<String> rulesOn(NodeName node, Collection<ServiceId> bundle) {
    return names(bundle, rule -> count(rule, node, bundle) > 0);
  }

  /** The names of the rules that gain from a move. */
  public List<String> improvedBy(Collection<ServiceId> bundle, NodeName from, NodeName to) {
    return names(bundle, rule -> count(rule, to, bundle) < count(rule, from, bundle));
  }

  private List<String> names(Collection<ServiceId> bundle, Predicate<ResourceAffinityRule> which) {
    return bundle.stream()
        .flatMap(sid -> rules.about(sid).stream())
        .filter(which)
        .map(ResourceAffinityRule::id)
        .distinct()
        .toList();
  }

  private int count(ResourceAffinityRule rule, NodeName node, Collection<ServiceId> bundle) {
    Predicate<NodeName> violates = other -> other.equals(node) != rule.isPositive();
    int all = 0;
    for (Map.Entry<NodeName, Integer> there :
        counts.computeIfAbsent(rule.id(), _ -> byNode(rule)).entrySet()) {
      all += violates.test(there.getKey()) ? there.getValue() : 0;
    }
    for (ServiceId own : bundle) {
      all -= rule.resources().contains(own) && place(own).filter(violates).isPresent() ? 1 : 0;
    }
    return all;
  }

  private Map<NodeName, Integer> byNode(ResourceAffinityRule rule) {
    Map<NodeName, Integer> byNode = new HashMap<>();
    rule.resources()
        .forEach(sid -> place(sid).ifPresent(node -> byNode.merge(node, 1, Integer::sum)));
    return byNode;
  }

  private Optional<NodeName> place(ServiceId sid) {
    ServiceRecord record = services.get(sid);
    return record == null
        ? Optional.empty()
        : Optional.ofNullable(Occupancy.of(record, online).destination());
  }
}
