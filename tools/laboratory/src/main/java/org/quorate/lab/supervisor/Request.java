package org.quorate.lab.supervisor;

import org.jspecify.annotations.Nullable;

/**
 * A lab command's request to the supervisor.
 *
 * @param operation what to do
 * @param node the target node; null when it applies to all
 */
public record Request(Operation operation, @Nullable String node) {
  /** What the supervisor can do. */
  public enum Operation {
    /** Report the status of every node. */
    STATUS,
    /** Report the heartbeats received. */
    HEARTBEATS,
    /** Clear all power faults of a node, and boot it. */
    ON,
    /** Switch a node off; its BMC keeps running. */
    OFF,
    /** Stop a node, which keeps its power. */
    CRASH,
    /** Cut the power of a node and its BMC. */
    UNPLUG,
    /** Switch a node off and on. */
    CYCLE,
    /** Power all nodes off and exit. */
    STOP
  }
}
