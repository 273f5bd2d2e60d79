package org.quorate.lab.supervisor;

import org.jspecify.annotations.Nullable;

/**
 * What a command of the lab asks of the supervisor.
 *
 * @param operation what to do
 * @param node to which node; null where it is about all
 */
public record Request(Operation operation, @Nullable String node) {
  /** What the supervisor can do. */
  public enum Operation {
    /** Tell how every node stands. */
    STATUS,
    /** Tell what heartbeats arrived. */
    HEARTBEATS,
    /** Undo every fault of a node's power, and boot it. */
    ON,
    /** Switch a node off; its BMC keeps running. */
    OFF,
    /** Stop a node, which keeps its power. */
    CRASH,
    /** Take the power of a node and its BMC. */
    UNPLUG,
    /** Switch a node off and on. */
    CYCLE,
    /** Switch all nodes off and end. */
    STOP
  }
}
