package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.ha.manage.report.HaImpairments;
import org.quorate.ha.manage.report.ImpairmentOverview;
import org.quorate.ha.manage.report.ImpairmentOverview.Fault;
import org.quorate.ha.manage.report.ImpairmentOverview.NodeEntry;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The check {@code impairments}. Its summary names those that are no finding. */
public record ImpairmentCheck(ClusterFacts cluster) {
  public CheckOutcome run() throws IOException {
    HaImpairments now = new HaImpairments(cluster.ha(), cluster.view(), cluster.clock().instant());
    ImpairmentOverview overview = now.overview();
    List<Finding> findings = new ArrayList<>();
    List<NodeName> unchecked = new ArrayList<>();
    for (NodeEntry entry : overview.nodes()) {
      NodeName node = new NodeName(entry.node());
      entry.impairments().stream()
          .filter(fault -> isFinding(fault, now.settings()))
          .forEach(fault -> findings.add(finding(node, fault)));
      wear(entry).ifPresent(findings::add);
      if (entry.monitored() == 0) {
        unchecked.add(node);
      }
    }
    if (!overview.problems().isEmpty()) {
      findings.add(
          Finding.warning(
              "impairments/settings",
              Message.of(
                  "finding.impairments.settings",
                  "a setting for impairments is ignored: {reason}",
                  overview.problems().getFirst()),
              Message.of(
                  "remedy.impairments.settings",
                  "Correct or delete it with 'ha-manager impairments options'.")));
    }
    if (!cluster.info().clustered() && !unchecked.isEmpty() && findings.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.impairments.unused", "not monitored on this standalone node"));
    }
    return CheckOutcome.of(summary(overview, now.settings()), findings).without(unchecked);
  }

  private static Optional<Finding> wear(NodeEntry entry) {
    return entry.worn().stream()
        .map(SensorTexts::parse)
        .reduce((some, next) -> some.then(", ", next))
        .map(parts ->
            Finding.warning(
                    "impairments/wear:" + entry.node(),
                    Message.of(
                        "finding.impairments.wear",
                        "node {node} has worn-out parts: {parts}",
                        entry.node(),
                        parts),
                    Message.of("remedy.impairments.wear", "Plan their replacement."))
                .about(Finding.NODE, new NodeName(entry.node())));
  }

  /** A confirmed fault that can no longer be measured is suspected again, but has not ended. */
  private static boolean isFinding(Fault fault, ImpairmentSettings settings) {
    Impairment one = fault.impairment();
    boolean lasting =
        one.stage() == Impairment.Stage.CONFIRMED
            || (one.isActive() && one.seconds() > settings.graceSeconds(one.kind()));
    return lasting
        && switch (one.kind()) {
          case UPLINK, HARDWARE -> true;
          case STORAGE ->
              !fault.guests().isEmpty(); // the check of storages reports the outage itself
          case QUARANTINE, PRESSURE -> settings.action(one.kind()) != ImpairmentAction.REPORT;
        };
  }

  private Finding finding(NodeName node, Fault fault) {
    Impairment one = fault.impairment();
    String id =
        "impairments/%s:%s%s"
            .formatted(fault.kind(), node, fault.name().isEmpty() ? "" : ":" + fault.name());
    Message title =
        Message.of(
            "finding.impairments.fault",
            "node {node} {fault}",
            node,
            one.faultMessage().then(": ", SensorTexts.parse(one.detail())));
    Message remedy =
        Message.of(
            "health.impairments.remedy",
            "{repair}. {effect} Run 'ha-manager impairments' for details.",
            repair(node, one.kind()),
            Words.asSentence(fault.effect()));
    Finding finding =
        switch (one.kind()) {
          case UPLINK ->
              Finding.of(
                  fault.guests().isEmpty() ? HealthStatus.WARNING : HealthStatus.CRITICAL,
                  id,
                  title,
                  remedy);
          case HARDWARE -> Finding.warning(id, title, remedy);
          case PRESSURE -> Finding.warning(id, title, remedy).notifiedAfter(Duration.ofMinutes(10));
          // Its incident is notified.
          case QUARANTINE ->
              Finding.warning(
                      id,
                      Message.of(
                          "finding.impairments.fault.quarantine",
                          "node {node} {quarantine}",
                          node,
                          fault.text()),
                      remedy)
                  .notNotified();
          case STORAGE ->
              Finding.critical(
                      id,
                      Message.of(
                          "finding.impairments.fault.storage",
                          "guests on node {node} cannot reach their disks on storage '{storage}'",
                          node,
                          fault.name()),
                      remedy)
                  .about(Finding.STORAGE, fault.name())
                  .causedBy("storages/" + fault.name())
                  .notifiedAfter(Duration.ofMinutes(1));
        };
    Set<String> ids =
        fault.guests().stream()
            .map(guest -> ServiceId.parse(guest.sid()).name())
            .collect(Collectors.toSet());
    return finding
        .about(Finding.NODE, node)
        .causedBy(QuorumChecks.offlineOrSick(cluster.info(), node.value()))
        .affecting(
            Message.of("health.impairments.guests", "running guests that are affected"),
            cluster.guestsOn(node, row -> ids.contains(row.vmid().toString())));
  }

  private static Message repair(NodeName node, ImpairmentKind kind) {
    return switch (kind) {
      case UPLINK ->
          Message.of(
              "remedy.impairments.fault.uplink",
              "Check the bridge's ports, their cables and the switch");
      case STORAGE ->
          Message.of("remedy.impairments.fault.storage", "Restore the connection to the storage");
      case HARDWARE ->
          Message.of(
              "remedy.impairments.fault.hardware",
              "Move the guests off the node, and replace the failing part");
      case QUARANTINE ->
          Message.of(
              "remedy.impairments.fault.quarantine",
              "Find the cause with 'quorate incidents', then run 'ha-manager impairments release {node}'",
              node);
      case PRESSURE ->
          Message.of(
              "remedy.impairments.fault.pressure",
              "Move guests off the node, or reduce their load");
    };
  }

  private Message summary(ImpairmentOverview overview, ImpairmentSettings settings) {
    Set<Message> parts = new LinkedHashSet<>();
    for (NodeEntry node : overview.nodes()) {
      node.impairments()
          .forEach(fault ->
              parts.add(
                  Message.of(
                      "health.impairments.node",
                      "node {node} {fault}",
                      node.node(),
                      brief(fault.impairment()))));
    }
    if (parts.isEmpty()) {
      parts.add(Message.of("health.impairments.ok", "no node reports an impairment"));
    }
    if (overview.nodes().stream().anyMatch(node -> !node.notes().isEmpty())) {
      parts.add(
          Message.of(
              "health.impairments.unmonitored",
              "'ha-manager impairments' lists what is not monitored"));
    }
    if (cluster.nodes().size() > 1
        && Stream.of(ImpairmentKind.values())
            .allMatch(kind -> settings.action(kind) == ImpairmentAction.REPORT)) {
      parts.add(
          Message.of(
              "health.impairments.report-only",
              "HA only reports impairments until you run 'ha-manager impairments options --recommended 1'"));
    }
    return Message.joined("; ", parts);
  }

  /** A summary is also shown to those who may not see the storage. */
  private static Message brief(Impairment one) {
    if (!one.isActive()) {
      return Message.of("health.impairments.recovering", "is recovering");
    }
    return one.kind() == ImpairmentKind.STORAGE
        ? Message.of("health.impairments.storage", "cannot reach a storage")
        : one.faultMessage();
  }
}
