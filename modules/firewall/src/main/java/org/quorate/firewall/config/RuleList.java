package org.quorate.firewall.config;

import java.util.Optional;

/**
 * One of a file's lists of rules.
 *
 * @param group empty for {@code [RULES]}
 */
public record RuleList(Optional<String> group) {
  public static final RuleList MAIN = new RuleList(Optional.empty());

  public static RuleList group(String name) {
    return new RuleList(Optional.of(name));
  }

  Section.Type type() {
    return group.isPresent() ? Section.Type.GROUP : Section.Type.RULES;
  }

  String name() {
    return group.orElse("");
  }
}
