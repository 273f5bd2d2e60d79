package org.quorate.lab.history;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The checker's result.
 *
 * @param violations every violation, with a description
 * @param examined how often each property was exercised, since a check without cases proves nothing
 */
public record Verdict(List<Violation> violations, Map<Check, Long> examined) {
  /**
   * A violated property.
   *
   * @param check the property
   * @param what a description, with the operations
   */
  public record Violation(Check check, String what) {}

  /** Keeps its own copies. */
  public Verdict {
    violations = List.copyOf(violations);
    examined = new EnumMap<>(examined);
  }

  /** Whether there was no violation. */
  public boolean kept() {
    return violations.isEmpty();
  }

  /** One line per property: how often it was exercised and violated. */
  public String text() {
    return examined.entrySet().stream()
        .map(e ->
            "  %-62s %,9d examined, %d broken"
                .formatted(e.getKey().promise(), e.getValue(), broken(e.getKey())))
        .collect(Collectors.joining("\n"));
  }

  private long broken(Check check) {
    return violations.stream().filter(violation -> violation.check() == check).count();
  }
}
