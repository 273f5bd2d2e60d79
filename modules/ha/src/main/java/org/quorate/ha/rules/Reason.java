package org.quorate.ha.rules;

import java.util.Locale;

/** The reasons why a rule is infeasible or ineffective, in the order of the checks. */
public enum Reason {
  RESOURCE_IN_SEVERAL_NODE_AFFINITY_RULES(
      "a resource is in more than one node affinity rule; keep it in only one"),
  FEWER_THAN_TWO_RESOURCES("it lists fewer than two resources; add another"),
  MORE_RESOURCES_THAN_NODES(
      "it separates more resources than the cluster has nodes; list fewer resources"),
  CONFLICTS_WITH_POSITIVE_RULE(
      "it separates resources that other rules keep together; change one of the rules"),
  CONFLICTS_WITH_NEGATIVE_RULE(
      "it keeps resources together that another rule separates; change one of the rules"),
  RESOURCE_AFFINITY_WITH_MULTI_PRIORITY_NODE_AFFINITY(
      "its resources have a node affinity rule with several priorities; use one priority"),
  MULTI_PRIORITY_NODE_AFFINITY_WITH_RESOURCE_AFFINITY(
      "its resources have a resource affinity rule and nodes of several priorities;"
          + " use one priority"),
  POSITIVE_RULE_SPANS_NODE_AFFINITY_RULES(
      "its resources are in more than one node affinity rule; put them into one"),
  NODE_AFFINITY_SPLITS_POSITIVE_RULE(
      "resources that are kept together are in different node affinity rules; put them into one"),
  NEGATIVE_RULE_LACKS_NODES(
      "the node affinity rules of its resources allow fewer nodes than it has resources to"
          + " separate; allow more nodes"),
  NODE_AFFINITY_STARVES_NEGATIVE_RULE(
      "it allows too few nodes for resources with negative affinity; allow more nodes");

  private final String sentence;

  Reason(String sentence) {
    this.sentence = sentence;
  }

  /** The code in events: {@code fewer_than_two_resources}. */
  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The problem and its remedy. */
  public String sentence() {
    return sentence;
  }
}
