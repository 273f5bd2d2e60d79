package org.quorate.firewall.node;

import java.util.List;

/**
 * The firewall of one node.
 *
 * @param guests the number of guests that have rules in the kernel
 */
public record FirewallStatus(
    State state, boolean hostFiltered, int guests, List<FirewallProblem> problems) {
  /** What the node does with the files. */
  public enum State {
    /** The cluster's switch is off, and the kernel has no rules. */
    DISABLED,
    /** The kernel has the rules, except for what the problems name. */
    RUNNING,
    /** By {@code pve-firewall stop}. */
    STOPPED,
    /** For {@code pve-firewall enforce}. */
    WAITING,
    /** The rules could not be loaded or removed. */
    FAILED,
    /** The files are unreadable or may be outdated, so the rules stay as they are. */
    UNKNOWN
  }

  public FirewallStatus {
    problems = List.copyOf(problems);
  }
}
