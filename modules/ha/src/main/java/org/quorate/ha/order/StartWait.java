package org.quorate.ha.order;

import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.ServiceId;

/**
 * A start that a rule delays. All times use one clock: the node's own for decisions, wall time when
 * published.
 *
 * @param rule its name
 * @param after the dependencies that are not ready
 * @param ready their readiness probe
 * @param sinceMs when the start was first requested
 * @param untilMs the end of the wait; empty = no timeout
 */
public record StartWait(
    ServiceId service,
    String rule,
    SortedSet<ServiceId> after,
    Probe ready,
    long sinceMs,
    OptionalLong untilMs) {
  public StartWait {
    after = Collections.unmodifiableSortedSet(new TreeSet<>(after));
  }

  /** Converts the times to a clock that is ahead by this offset. */
  public StartWait ahead(long ms) {
    return new StartWait(
        service,
        rule,
        after,
        ready,
        sinceMs + ms,
        untilMs.isPresent() ? OptionalLong.of(untilMs.getAsLong() + ms) : untilMs);
  }

  /** {@code vm:100 to be ready (guest agent ping, since 12 s)}, followed by the maximum wait. */
  public String sentence(long nowMs) {
    String names = after.stream().map(ServiceId::toString).collect(Collectors.joining(", "));
    String most =
        untilMs.isPresent()
            ? "at most " + seconds(untilMs.getAsLong() - nowMs) + " more"
            : "without a timeout";
    return "%s to be ready (%s, waiting for %s), %s, by start order '%s'"
        .formatted(names, words(), seconds(nowMs - sinceMs), most, rule);
  }

  private String words() {
    return switch (ready) {
      case Probe.Agent ignored -> "guest agent ping";
      case Probe.Delay(int seconds) -> seconds == 0 ? "running" : "running for " + seconds + " s";
      case Probe.Tcp ignored -> ready.shown();
      case Probe.Http ignored -> ready.shown();
    };
  }

  private static String seconds(long ms) {
    return Math.max(0, ms / 1000) + " s";
  }
}
