package org.quorate.ha.rules;

import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.quorate.model.ServiceId;

/** A rule, either configured by the administrator or inferred from other rules. */
public sealed interface Rule permits NodeAffinityRule, ResourceAffinityRule {
  /** The section's name; unique among all rules. */
  String id();

  /** The services that the rule applies to, in ascending order. */
  SortedSet<ServiceId> resources();

  /** A disabled rule has no effect; {@code disable} in the file means so whatever its value. */
  boolean disabled();

  /** A free-text comment; null = none. */
  @Nullable String comment();

  /** The section's type: {@code node-affinity} or {@code resource-affinity}. */
  String type();
}
