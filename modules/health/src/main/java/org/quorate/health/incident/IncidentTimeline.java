package org.quorate.health.incident;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The events of a loss of nodes or of quorum, with the sentences and times of the web console. */
record IncidentTimeline(Incident incident) {
  private record Line(long timeMs, String sentence) {}

  /** Times count from the failure, as downtimes do. */
  String text() {
    return lines().stream()
        .sorted(Comparator.comparingLong(Line::timeMs))
        .map(line ->
            String.format(
                Locale.ROOT,
                "  %+8.1f s  %s\n",
                (line.timeMs() - failedMs()) / 1000.0,
                line.sentence()))
        .collect(Collectors.joining());
  }

  private long failedMs() {
    return incident.lostMs() - incident.detectionMs();
  }

  private List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    List<String> first =
        incident.nodes().stream()
            .filter(node -> node.lostMs() == incident.lostMs())
            .map(Incident.LostNode::name)
            .toList();
    if (!first.isEmpty()) {
      lines.add(
          new Line(
              failedMs(),
              String.join(", ", first)
                  + " stopped responding (estimated from the Corosync timeouts)"));
    }
    incident.nodes().forEach(node -> add(node, lines));
    incident
        .quorumLoss()
        .ifPresent(loss -> {
          lines.add(
              new Line(loss.lostMs(), "Quorum was lost (reported by " + loss.witness() + ")"));
          lines.add(new Line(loss.regainedMs(), "Quorum was regained"));
        });
    incident.guests().stream()
        .filter(guest -> guest.managed() && guest.fate() == Incident.Fate.RESTARTED)
        .mapToLong(Incident.AffectedGuest::runningMs)
        .max()
        .ifPresent(last ->
            lines.add(
                new Line(
                    Math.max(last, incident.provenMs()), "The last recovered HA guest started")));
    return lines;
  }

  private static void add(Incident.LostNode node, List<Line> lines) {
    lines.add(new Line(node.lostMs(), node.name() + " left the cluster membership"));
    for (Incident.LedgerEntry entry : node.evidence()) {
      if (!Set.of("membership-lost", "returned").contains(entry.kind())) {
        String detail = entry.detail().isEmpty() ? "" : entry.detail() + ", ";
        lines.add(
            new Line(
                entry.timeMs(),
                "%s (%sreported by %s)"
                    .formatted(evidence(entry.kind(), node.name()), detail, entry.by())));
      }
    }
    if (node.provenMs() != 0) {
      lines.add(new Line(node.provenMs(), node.name() + " is fenced by " + proof(node.proof())));
    }
    if (node.returnedMs() != 0) {
      lines.add(new Line(node.returnedMs(), node.name() + " rejoined the cluster"));
    }
  }

  /** A later release may record other kinds. */
  private static String evidence(String kind, String node) {
    return switch (kind) {
      case "fence-agent-off" -> "The fence device accepted the power-off of " + node;
      case "read-back-off" -> "The fence device reports that " + node + " is off";
      case "storage-fence" -> "Storage fencing of " + node + " was requested";
      case "fence-failed" -> "A fencing attempt on " + node + " failed";
      case "lease-expired" -> "The lease of " + node + " expired";
      case "guests-held" -> node + " confirmed that its HA guests are held";
      case "operator-confirmed" -> "An administrator confirmed that " + node + " is off";
      case "power-on" -> node + " was powered on";
      default -> node + ": " + kind;
    };
  }

  private static String proof(String proof) {
    return switch (proof) {
      case "fence-agent" -> "fence device";
      case "storage" -> "storage fencing";
      case "lease" -> "lease expiry";
      case "operator" -> "manual confirmation";
      default -> proof;
    };
  }
}
