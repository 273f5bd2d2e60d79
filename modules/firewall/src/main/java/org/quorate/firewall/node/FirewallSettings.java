package org.quorate.firewall.node;

import java.nio.file.Path;
import java.time.Duration;
import org.quorate.model.NodeName;

/**
 * Where a node keeps the state of its firewall.
 *
 * @param state normally {@code /var/lib/quorate}
 * @param run normally {@code /run/quorate}
 * @param interfaces normally {@code /sys/class/net}
 * @param waitLimit how long a start or a command waits for the rules
 */
public record FirewallSettings(
    NodeName node, Path state, Path run, Path interfaces, Duration waitLimit) {
  /** Long enough for a change of the membership, followed by the load of a large ruleset. */
  public static final Duration WAIT_LIMIT = Duration.ofSeconds(30);

  Path persistent(String name) {
    return state.resolve("firewall").resolve(name);
  }

  Path untilReboot(String name) {
    return run.resolve("firewall").resolve(name);
  }
}
