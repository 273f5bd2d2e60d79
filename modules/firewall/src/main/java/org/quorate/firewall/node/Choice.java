package org.quorate.firewall.node;

import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;

/**
 * The version of a file that applies.
 *
 * @param source empty if no version is valid
 * @param enabled the file's own switch; on if it is unknown
 */
record Choice(
    Basis basis, Optional<RuleSource> source, boolean enabled, List<FirewallProblem> problems) {
  enum Basis {
    CURRENT,
    /** The last valid version, because the file may be being rewritten. */
    UNSETTLED,
    LAST_VALID,
    NONE
  }

  /** Whether it asks for a filter that cannot be built. */
  boolean lacksRules() {
    return enabled && source.isEmpty();
  }

  Optional<RuleSource> filter() {
    return source.filter(_ -> enabled);
  }

  Optional<Message> error() {
    return problems.stream()
        .filter(problem -> problem.kind() != FirewallProblem.Kind.NO_EFFECT)
        .findFirst()
        .map(FirewallProblem::located);
  }
}
