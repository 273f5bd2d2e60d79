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
      "its resources are in a node affinity rule whose nodes have different priorities;"
          + " give these nodes the same priority"),
  MULTI_PRIORITY_NODE_AFFINITY_WITH_RESOURCE_AFFINITY(
      "its nodes have different priorities, but its resources are also in a resource"
          + " affinity rule; give all nodes the same priority"),
  POSITIVE_RULE_SPANS_NODE_AFFINITY_RULES(
      "its resources are in more than one node affinity rule; put the resources into a"
          + " single node affinity rule"),
  NODE_AFFINITY_SPLITS_POSITIVE_RULE(
      "resources that are kept together are in different node affinity rules; put these"
          + " resources into a single node affinity rule"),
  NEGATIVE_RULE_LACKS_NODES(
      "the node affinity rules of its resources allow too few nodes to keep the resources"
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
