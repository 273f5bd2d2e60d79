package org.quorate.firewall.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * Waits until the nodes report that they have loaded the firewall's rules.
 *
 * @param reports empty for a node that is offline, or runs Quorate 0.3.0
 */
public record EnforcementWait(
    Supplier<List<NodeName>> nodes,
    Function<NodeName, Optional<FirewallReport>> reports,
    Duration limit) {
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Returns a sentence for each node that is not known to enforce them. */
  public List<Message> lacking() throws InterruptedException {
    for (long waited = 0; waited < limit.toMillis() && isAnyLoading(); waited += PAUSE.toMillis()) {
      Thread.sleep(PAUSE);
    }
    List<Message> lacking = new ArrayList<>();
    for (NodeName node : nodes.get()) {
      Optional<FirewallStatus> status = reports.apply(node).map(FirewallReport::status);
      if (status.isEmpty()) {
        lacking.add(
            Message.of(
                "firewall.enforce.no-report",
                "node {node} reports no firewall: it is offline, or runs Quorate 0.3.0",
                node));
      } else if (status.get().state() != FirewallStatus.State.RUNNING) {
        lacking.add(
            Message.of(
                "firewall.enforce.not-loaded",
                "node {node} has not loaded the rules: see 'pve-firewall status' there",
                node));
      }
    }
    return lacking;
  }

  private boolean isAnyLoading() {
    return nodes.get().stream()
        .flatMap(node -> reports.apply(node).stream())
        .map(report -> report.status().state())
        .anyMatch(state ->
            state == FirewallStatus.State.DISABLED // a report from before it was enabled
                || state == FirewallStatus.State.WAITING
                || state == FirewallStatus.State.UNKNOWN);
  }
}
