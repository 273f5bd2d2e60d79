package org.quorate.lab.nemesis.timeline;

import java.util.Set;

/**
 * What a fault may cost.
 *
 * @param faulty the nodes whose guests may pause, and fail over unless there is an outage
 * @param hostsMayFail whether those nodes may also be reset or powered off
 * @param outageMs how long the fault kept the whole cluster down; 0 for a fault of one node
 */
public record Tolerance(Set<String> faulty, boolean hostsMayFail, long outageMs) {
  /** For Corosync to merge the partitions, and for the guests to resume. */
  private static final long RESUME_MAX_MS = 10_000;

  /** Keeps its own copy. */
  public Tolerance {
    faulty = Set.copyOf(faulty);
  }

  /** The longest time for which a guest may not write. */
  public long downtimeMaxMs() {
    return outageMs == 0 ? TimelineChecker.DOWNTIME_MAX_MS : outageMs + RESUME_MAX_MS;
  }
}
