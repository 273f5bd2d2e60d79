package org.quorate.ha.fencing;

import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * The wait for the other nodes after this one was without quorum, since a network does not recover
 * everywhere at once. No node is fenced for as long as this one was alone, up to {@link
 * #GATHERING_MAX_MS}. Nodes that have not returned from a longer outage get {@link #RETURN_MS},
 * during which not even an expired lease starts their failover: they are probably holding their
 * guests, or are still booting.
 *
 * @param aloneSinceMs since when this node lacks quorum for any reason; empty with quorum
 * @param gatheringUntilMs no node is fenced before this time
 * @param sinceMs since when it lacks quorum because nodes are missing; empty otherwise
 * @param awaited the nodes that have been missing ever since; empty without quorum
 * @param untilMs when the wait for them ends; each one that returns extends it
 */
public record Outage(
    OptionalLong aloneSinceMs,
    long gatheringUntilMs,
    OptionalLong sinceMs,
    Set<NodeName> awaited,
    long untilMs) {
  /** Corosync merges partitions within a few seconds, also on busy hosts. */
  static final long GATHERING_MAX_MS = 10_000;

  /** The ports of a switch that has restarted come up within 20 s, and Corosync follows. */
  public static final long RETURN_MS = 30_000;

  /** A shorter loss of quorum is part of a membership change. */
  static final long MIN_MS = 3_000;

  static final Outage NONE = over(Long.MIN_VALUE, Set.of(), Long.MIN_VALUE);

  public Outage {
    awaited = Set.copyOf(awaited);
  }

  private static Outage over(long gatheringUntilMs, Set<NodeName> awaited, long untilMs) {
    return new Outage(
        OptionalLong.empty(), gatheringUntilMs, OptionalLong.empty(), awaited, untilMs);
  }

  /**
   * @param missing the absent nodes; empty if that is unknown
   */
  Outage after(boolean quorate, Set<NodeName> missing, long nowMs) {
    if (!quorate) {
      boolean begins = sinceMs.isEmpty() && !missing.isEmpty();
      // A network that fails again while it recovers continues the same outage.
      OptionalLong began =
          awaited.isEmpty()
              ? begins ? OptionalLong.of(nowMs) : sinceMs
              : OptionalLong.of(nowMs - MIN_MS);
      return new Outage(
          OptionalLong.of(aloneSinceMs.orElse(nowMs)), gatheringUntilMs, began, Set.of(), untilMs);
    }
    long gatheredMs =
        aloneSinceMs.isPresent()
            ? nowMs + Math.min(GATHERING_MAX_MS, nowMs - aloneSinceMs.getAsLong())
            : gatheringUntilMs;
    if (sinceMs.isPresent() && nowMs - sinceMs.getAsLong() >= MIN_MS) {
      return over(gatheredMs, missing, nowMs + RETURN_MS);
    }
    Set<NodeName> left = new HashSet<>(awaited);
    boolean returned = left.retainAll(missing);
    return left.isEmpty() || nowMs >= untilMs
        ? over(gatheredMs, Set.of(), Long.MIN_VALUE)
        : over(gatheredMs, left, returned ? nowMs + RETURN_MS : untilMs);
  }
}
