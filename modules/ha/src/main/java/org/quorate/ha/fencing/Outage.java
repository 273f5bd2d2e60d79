package org.quorate.ha.fencing;

import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * Tracks the nodes that have not returned from an outage which cost this node its quorum. They are
 * probably holding their guests, which a failover would reboot, or are still booting.
 *
 * @param sinceMs since when this node lacks quorum because nodes are missing; empty otherwise
 * @param awaited the nodes that have been missing ever since; empty without quorum
 * @param untilMs when the wait for them ends; each one that returns extends it
 */
public record Outage(OptionalLong sinceMs, Set<NodeName> awaited, long untilMs) {
  /** The ports of a switch that has restarted come up within 20 s, and Corosync follows. */
  public static final long RETURN_MS = 30_000;

  /** A shorter loss of quorum is part of a membership change. */
  static final long MIN_MS = 3_000;

  static final Outage NONE = new Outage(OptionalLong.empty(), Set.of(), Long.MIN_VALUE);

  public Outage {
    awaited = Set.copyOf(awaited);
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
      return new Outage(began, Set.of(), untilMs);
    }
    if (sinceMs.isPresent() && nowMs - sinceMs.getAsLong() >= MIN_MS) {
      return new Outage(OptionalLong.empty(), missing, nowMs + RETURN_MS);
    }
    Set<NodeName> left = new HashSet<>(awaited);
    boolean returned = left.retainAll(missing);
    return left.isEmpty() || nowMs >= untilMs
        ? NONE
        : new Outage(OptionalLong.empty(), left, returned ? nowMs + RETURN_MS : untilMs);
  }
}
