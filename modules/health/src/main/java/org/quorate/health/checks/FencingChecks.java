package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** The checks {@code watchdogs} and {@code fence-devices}. */
public record FencingChecks(ClusterFacts cluster) {
  public CheckOutcome watchdogs() throws IOException {
    if (cluster.ha().resources().managed().isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.watchdogs.unused", "not needed: no guest is managed by HA"));
    }
    if (!cluster.info().clustered()) {
      return CheckOutcome.unused(
          Message.of("health.watchdogs.standalone", "not needed: standalone node"));
    }
    FenceStates devices = FenceStates.read(cluster.ha());
    List<NodeName> checked = new ArrayList<>();
    List<Finding> findings = new ArrayList<>();
    for (NodeName node : cluster.members()) {
      cluster
          .published(node, WatchdogState.KEY)
          .filter(state -> !WatchdogState.isUnused(state))
          .ifPresent(state -> {
            checked.add(node);
            watchdog(node, state, devices.canFence(node))
                .ifPresent(finding -> findings.add(finding.about(Finding.NODE, node)));
          });
    }
    return CheckOutcome.of(Message.of("health.watchdogs.ok", "every node can be fenced"), findings)
        .without(cluster.except(checked));
  }

  private static Optional<Finding> watchdog(NodeName node, String state, boolean hasDevice) {
    String id = "watchdogs/" + node;
    if (WatchdogState.isExpiring(state)) {
      return Optional.of(
          Finding.critical(
              id,
              Message.of(
                  "finding.watchdogs.expiring",
                  "the watchdog of node {node} is no longer fed and will reset it",
                  node),
              Message.of(
                  "remedy.watchdogs.expiring", "See 'journalctl -u quorate-ha' on that node.")));
    }
    if (WatchdogState.isAbsent(state) && !hasDevice) {
      return Optional.of(
          Finding.warning(
                  id,
                  Message.of(
                      "finding.watchdogs.absent",
                      "node {node} has neither a watchdog nor a usable fence device",
                      node),
                  Message.of(
                      "remedy.watchdogs.absent",
                      "Its guests fail over only after 'quorate fence confirm'. Configure a watchdog in /etc/default/pve-ha-manager, or add a fence device."))
              .causedBy("fence-devices/" + node + ":*"));
    }
    return Optional.empty();
  }

  public CheckOutcome fenceDevices() throws IOException {
    FenceStates states = FenceStates.read(cluster.ha());
    List<Finding> findings = new ArrayList<>();
    int count = 0;
    for (NodeName node : new TreeSet<>(states.checks().keySet())) {
      for (FenceStates.Checked device : states.of(node)) {
        count++;
        device
            .trouble()
            .ifPresent(trouble -> {
              findings.add(
                  Finding.of(
                          device.isDefective() ? HealthStatus.CRITICAL : HealthStatus.WARNING,
                          "fence-devices/" + node + ":" + device.name(),
                          Message.of("finding.fence-devices", "{problem}", trouble.problem()),
                          Words.asSentence(trouble.remedy()))
                      .about(Finding.NODE, node)
                      .causedBy(QuorumChecks.offline(node))
                      .notifiedAfter(
                          Duration.ofMinutes(2))); // a new device is checked within seconds
            });
      }
    }
    return count == 0
        ? CheckOutcome.unused(
            Message.of("health.fence-devices.unused", "no fence device is configured"))
        : CheckOutcome.of(
            Message.of(
                "health.fence-devices.ok",
                "{count} {count|connection|connections} passed the last check",
                count),
            findings);
  }
}
