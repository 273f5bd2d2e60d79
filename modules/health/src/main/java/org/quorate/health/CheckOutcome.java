package org.quorate.health;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * What one run of a check found.
 *
 * @param summary what was verified, if nothing is wrong
 * @param unchecked the nodes about which it knows nothing
 * @param failed whether it knows nothing at all; the summary then says why
 */
public record CheckOutcome(
    Message summary,
    List<Finding> findings,
    SortedSet<NodeName> unchecked,
    boolean failed,
    Coverage coverage) {
  /** What the summary stands for. It has no effect on the cluster's status. */
  public enum Coverage {
    /** It is true only if there is no finding. */
    VERIFIED,
    /** It counts the objects by their state, and is true whatever was found. */
    COUNTED,
    /** As {@link #COUNTED}; some objects are unprotected, which is no finding. */
    PARTIAL,
    /** As {@link #PARTIAL}; some objects are still to be tested or copied for the first time. */
    UNTESTED,
    /** Only an administrator can start the test that the check reports, and has not. */
    NOT_RUN,
    /** The cluster does not use what the check is about. */
    UNUSED
  }

  public CheckOutcome {
    findings = List.copyOf(findings);
    unchecked = Collections.unmodifiableSortedSet(new TreeSet<>(unchecked));
  }

  public static CheckOutcome of(Message summary, List<Finding> findings) {
    return new CheckOutcome(summary, findings, new TreeSet<>(), false, Coverage.VERIFIED);
  }

  public static CheckOutcome unused(Message summary) {
    return ok(summary).with(Coverage.UNUSED);
  }

  public static CheckOutcome ok(Message summary) {
    return of(summary, List.of());
  }

  public static CheckOutcome unknown(Message reason) {
    return new CheckOutcome(
        Message.of("health.check.unknown", "could not be checked: {reason}", reason),
        List.of(),
        new TreeSet<>(),
        true,
        Coverage.VERIFIED);
  }

  public CheckOutcome with(Coverage covered) {
    return new CheckOutcome(summary, findings, unchecked, failed, covered);
  }

  public CheckOutcome without(Collection<NodeName> nodes) {
    return new CheckOutcome(summary, findings, new TreeSet<>(nodes), failed, coverage);
  }

  public HealthStatus status() {
    return findings.stream()
        .map(Finding::status)
        .reduce(
            failed || !unchecked.isEmpty() ? HealthStatus.UNKNOWN : HealthStatus.OK,
            HealthStatus::worse);
  }

  /** The {@link #status} of its row in a report, where OK means verified. */
  public HealthStatus shownStatus() {
    return coverage == Coverage.UNTESTED || coverage == Coverage.NOT_RUN
        ? status().worse(HealthStatus.UNTESTED)
        : status();
  }

  boolean isPartial() {
    return coverage == Coverage.PARTIAL || coverage == Coverage.UNTESTED;
  }

  /** One line that agrees with the status. */
  public String text() {
    return result(_ -> true).text();
  }

  /** As {@link #text}, for a reader who may see only some findings. */
  Message result(Predicate<Finding> shown) {
    boolean counted = coverage == Coverage.COUNTED || isPartial();
    Message found = findings.isEmpty() || counted ? summary : cause(shown);
    if (unchecked.isEmpty()) {
      return found;
    }
    return Message.of("health.check.incomplete", "not checked on {nodes}", Words.listed(unchecked))
        .then(
            "; ",
            findings.isEmpty() && !counted
                ? Message.of("health.check.others-passed", "no problem on the other nodes")
                : found);
  }

  private Message cause(Predicate<Finding> shown) {
    int count = findings.size();
    return findings.stream()
        .filter(shown)
        .max(Comparator.comparing(Finding::status))
        .map(worst ->
            count == 1
                ? worst.title()
                : Message.of(
                    "health.check.several", "{title} (and {more} more)", worst.title(), count - 1))
        .orElseGet(
            () -> Message.of("health.check.problems", "{count} {count|problem|problems}", count));
  }
}
