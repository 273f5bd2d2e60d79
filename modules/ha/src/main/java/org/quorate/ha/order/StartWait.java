package org.quorate.ha.order;

import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.Message;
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
  public Message sentence(long nowMs) {
    Message limit =
        untilMs.isPresent()
            ? Message.of(
                "start-order.time-left",
                "at most {time} more",
                seconds(untilMs.getAsLong() - nowMs))
            : Message.of("start-order.no-timeout", "without a timeout");
    return Message.of(
        "start-order.waiting",
        "{services} to be ready ({check}, waiting for {time}), {limit}, by start order '{rule}'",
        after,
        words(),
        seconds(nowMs - sinceMs),
        limit,
        rule);
  }

  private Message words() {
    return switch (ready) {
      case Probe.Agent ignored -> Message.of("start-order.agent", "guest agent ping");
      case Probe.Delay(int seconds) ->
          seconds == 0
              ? Message.of("start-order.running", "running")
              : Message.of("start-order.running-for", "running for {seconds} s", seconds);
      case Probe.Tcp ignored -> Message.verbatim(ready.shown());
      case Probe.Http ignored -> Message.verbatim(ready.shown());
    };
  }

  private static String seconds(long ms) {
    return Math.max(0, ms / 1000) + " s";
  }
}
