package org.quorate.health;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.model.NodeName;

/**
 * What one run of a check found.
 *
 * @param summary what was verified, if nothing is wrong
 * @param unchecked the nodes about which it knows nothing
 * @param failed whether it knows nothing at all; the summary then says why
 */
public record CheckOutcome(
    String summary, List<Finding> findings, SortedSet<NodeName> unchecked, boolean failed) {
  public CheckOutcome {
    findings = List.copyOf(findings);
    unchecked = Collections.unmodifiableSortedSet(new TreeSet<>(unchecked));
  }

  public static CheckOutcome of(String summary, List<Finding> findings) {
    return new CheckOutcome(summary, findings, new TreeSet<>(), false);
  }

  public static CheckOutcome ok(String summary) {
    return of(summary, List.of());
  }

  public static CheckOutcome unknown(String reason) {
    return new CheckOutcome("could not be checked: " + reason, List.of(), new TreeSet<>(), true);
  }

  public CheckOutcome without(Collection<NodeName> nodes) {
    return new CheckOutcome(summary, findings, new TreeSet<>(nodes), failed);
  }

  public HealthStatus status() {
    return findings.stream()
        .map(Finding::status)
        .reduce(
            failed || !unchecked.isEmpty() ? HealthStatus.UNKNOWN : HealthStatus.OK,
            HealthStatus::worse);
  }

  /** One line that agrees with the status. */
  public String text() {
    String found = findings.isEmpty() ? summary : Words.count(findings.size(), "problem");
    if (unchecked.isEmpty()) {
      return found;
    }
    return "not checked on "
        + Words.list(unchecked)
        + "; "
        + (findings.isEmpty() ? "no problem on the other nodes" : found);
  }
}
