package org.quorate.firewall.config;

import java.util.List;

/** A named list of rules in {@code cluster.fw}. The comment may be empty. */
public record SecurityGroup(String name, String comment, List<RuleEntry> rules) {
  public SecurityGroup {
    rules = List.copyOf(rules);
  }
}
