package org.quorate.health.incident;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.quorate.health.Words;

/** An incident as people and the API read it. */
public record IncidentText(Incident incident, ZoneId zone) {
  private static String seconds(long ms) {
    return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
  }

  public String nodes() {
    return (incident.nodes().size() == 1 ? "node " : "nodes ")
        + Words.list(incident.nodes().stream().map(Incident.LostNode::name).toList());
  }

  public String title() {
    List<Incident.AffectedGuest> guests = incident.guests();
    List<String> parts = new ArrayList<>();
    long failedOver =
        guests.stream()
            .filter(guest -> guest.managed() && guest.fate() == Incident.Fate.RESTARTED)
            .count();
    long fromReplica = guests.stream().filter(guest -> !guest.dataLoss().isEmpty()).count();
    long down = guests.stream().filter(Incident.AffectedGuest::isDown).count();
    incident
        .failoverMs()
        .ifPresent(
            ms ->
                parts.add(
                    "HA restarted %s within %s"
                        .formatted(Words.count(failedOver, "guest"), seconds(ms))));
    if (fromReplica > 0) {
      parts.add(fromReplica + " from a replica, with data loss");
    }
    if (resumed() > 0) {
      parts.add(
          "%s resumed after a hold of up to %s"
              .formatted(Words.count(resumed(), "guest"), seconds(longestResumedMs())));
    }
    if (discarded() > 0) {
      parts.add(Words.count(discarded(), "held guest") + " did not resume");
    }
    if (down > 0) {
      parts.add(Words.count(down, "guest") + " not recovered");
    }
    if (unknown() > 0) {
      parts.add("the state of " + Words.count(unknown(), "guest") + " is unknown");
    }
    return cause() + (parts.isEmpty() ? "" : ": " + String.join(", ", parts));
  }

  private long unknown() {
    return incident.guests().stream().filter(Incident.AffectedGuest::isUnknown).count();
  }

  private long resumed() {
    return incident.holds().stream()
        .filter(Incident.Hold::resumed)
        .map(Incident.Hold::vmid)
        .distinct()
        .count();
  }

  /** Stopping the old instance of a guest that has failed over is part of that failover. */
  private long discarded() {
    Set<Integer> restarted =
        incident.guests().stream()
            .filter(guest -> guest.fate() == Incident.Fate.RESTARTED)
            .map(Incident.AffectedGuest::vmid)
            .collect(Collectors.toSet());
    return incident.holds().stream()
        .filter(hold -> !hold.resumed() && !restarted.contains(hold.vmid()))
        .count();
  }

  private long longestResumedMs() {
    return incident.holds().stream()
        .filter(Incident.Hold::resumed)
        .mapToLong(Incident.Hold::durationMs)
        .max()
        .orElse(0);
  }

  /** Whether no loss of a node or of quorum was recorded, as after a short outage. */
  private boolean onlyLeases() {
    return incident.nodes().isEmpty() && incident.quorumLoss().isEmpty();
  }

  private List<String> holders() {
    return incident.holds().stream().map(Incident.Hold::node).distinct().sorted().toList();
  }

  private String cause() {
    if (onlyLeases()) {
      return "the HA lease expired" + (holders().isEmpty() ? "" : " on " + Words.list(holders()));
    }
    return incident
        .quorumLoss()
        .map(
            loss ->
                (incident.nodes().isEmpty() || incident.harmless() ? "" : nodes() + " failed, and ")
                    + "the cluster had no quorum for "
                    + seconds(loss.regainedMs() - loss.lostMs()))
        .orElse(nodes() + (incident.harmless() ? " lost contact with the cluster" : " failed"));
  }

  /** The milliseconds of each phase that has ended, in their order. */
  public Map<String, Long> phases() {
    Map<String, Long> phases = new LinkedHashMap<>();
    if (onlyLeases()) {
      return phases;
    }
    phases.put("detection", incident.detectionMs());
    long quorateMs = Math.max(incident.lostMs(), incident.regainedMs());
    incident.quorumLoss().ifPresent(_ -> phases.put("quorum", quorateMs - incident.lostMs()));
    long reachedMs = Math.max(incident.provenMs(), incident.regainedMs());
    if (reachedMs != 0) {
      if (incident.provenMs() > incident.regainedMs()) {
        phases.put("fencing", Math.max(0, reachedMs - quorateMs));
      }
      List<Incident.AffectedGuest> restarted =
          incident.guests().stream()
              .filter(guest -> guest.managed() && guest.fate() == Incident.Fate.RESTARTED)
              .toList();
      if (!restarted.isEmpty()) {
        long runningMs =
            Math.max(
                reachedMs,
                restarted.stream().mapToLong(Incident.AffectedGuest::runningMs).max().orElse(0));
        long placedMs =
            Math.clamp(
                restarted.stream().mapToLong(Incident.AffectedGuest::placedMs).max().orElse(0),
                reachedMs,
                runningMs);
        phases.put("placement", placedMs - reachedMs);
        phases.put("start", runningMs - placedMs);
      }
    }
    return phases;
  }

  /** What became of a guest, as a sentence without a full stop. */
  public String guest(Incident.AffectedGuest guest) {
    String outcome =
        switch (guest.fate()) {
          case RESTARTED ->
              "%s on node %s, downtime %s"
                  .formatted(
                      guest.managed() && !guest.to().equals(guest.from())
                          ? "failed over, runs"
                          : "was started again",
                      guest.to(),
                      seconds(incident.downtimeMs(guest).orElse(0)));
          case KEPT_RUNNING ->
              (incident.hasResumed(guest, 0) ? "resumed" : "kept running")
                  + " on node "
                  + guest.to();
          case REMOVED -> "was removed";
          case ERROR -> "is in HA state 'error': see 'ha-manager why " + service(guest) + "'";
          case DOWN ->
              guest.isUnknown()
                  ? "is on node " + guest.to() + ", which does not report whether it runs"
                  : guest.managed()
                      ? "has not been recovered: see 'ha-manager why " + service(guest) + "'"
                      : "is not managed by HA, and has not been seen running since";
        };
    String id = guest.type().label() + " " + guest.vmid();
    return "%s %s%s"
        .formatted(
            guest.name().equals(id) ? id : id + " (" + guest.name() + ")",
            outcome,
            guest.dataLoss().isEmpty() ? "" : "; data loss: " + guest.dataLoss());
  }

  /**
   * The whole report.
   *
   * @param shown which guests to list, by VMID
   */
  public String text(IntPredicate shown) {
    StringBuilder text =
        new StringBuilder(
            "Incident %d, %s: %s\n"
                .formatted(incident.number(), Words.time(incident.lostMs(), zone), title()));
    if (!onlyLeases()) {
      appendLoss(text, shown);
    }
    if (!displaced(shown).isEmpty()) {
      text.append("\nExpendable guests:\n");
      displaced(shown)
          .forEach(guest -> text.append("  %s %s\n".formatted(guest.sid(), guest.what())));
    }
    List<Incident.Hold> holds = holds(shown);
    if (!holds.isEmpty()) {
      text.append("\nHeld guests:\n");
      holds.forEach(hold -> text.append("  ").append(line(hold)).append('\n'));
    }
    return text.toString();
  }

  private List<Incident.DisplacedGuest> displaced(IntPredicate shown) {
    return incident.displaced().stream().filter(guest -> shown.test(guest.vmid())).toList();
  }

  private List<Incident.Hold> holds(IntPredicate shown) {
    return incident.holds().stream().filter(hold -> shown.test(hold.vmid())).toList();
  }

  private String line(Incident.Hold hold) {
    return "%s %d was held on node %s for %s from %s, and %s"
        .formatted(
            hold.type().label(),
            hold.vmid(),
            hold.node(),
            seconds(hold.durationMs()),
            Words.time(hold.sinceMs(), zone),
            hold.resumed() ? "resumed" : "was stopped there: " + hold.reason());
  }

  private void appendLoss(StringBuilder text, IntPredicate shown) {
    text.append("\nTimeline, from the loss of membership:\n");
    timeline()
        .forEach(
            entry ->
                text.append(
                    "  %10s  %s\n"
                        .formatted(
                            "+" + seconds(entry.getKey() - incident.lostMs()), entry.getValue())));
    text.append("\nPhases:\n");
    phases()
        .forEach(
            (phase, ms) ->
                text.append(
                    "  %-10s %8s%s\n"
                        .formatted(
                            phase,
                            seconds(ms),
                            phase.equals("detection")
                                ? "  (Corosync's timeouts; not measured)"
                                : "")));
    text.append(
        incident.guests().isEmpty()
            ? "\nNo guest was running there.\n"
            : "\nGuests (downtime until the guest ran again, without its boot):\n");
    incident.guests().stream()
        .filter(guest -> shown.test(guest.vmid()))
        .forEach(guest -> text.append("  ").append(guest(guest)).append('\n'));
    long hidden = incident.guests().stream().filter(guest -> !shown.test(guest.vmid())).count();
    if (hidden > 0) {
      text.append("  ")
          .append(Words.count(hidden, "guest"))
          .append(" not shown without VM.Audit\n");
    }
  }

  private List<Map.Entry<Long, String>> timeline() {
    List<Map.Entry<Long, String>> entries = new ArrayList<>();
    incident
        .quorumLoss()
        .ifPresent(
            loss -> {
              entries.add(Map.entry(loss.lostMs(), "quorum was lost, seen by " + loss.witness()));
              entries.add(Map.entry(loss.regainedMs(), "the cluster is quorate again"));
            });
    for (Incident.LostNode node : incident.nodes()) {
      entries.add(Map.entry(node.lostMs(), node.name() + " left the cluster"));
      node.evidence().stream()
          .filter(entry -> !Set.of("membership-lost", "returned").contains(entry.kind()))
          .forEach(
              entry ->
                  entries.add(
                      Map.entry(
                          entry.timeMs(),
                          "%s: %s%s, seen by %s"
                              .formatted(
                                  node.name(),
                                  entry.kind(),
                                  entry.detail().isEmpty() ? "" : " (" + entry.detail() + ")",
                                  entry.by()))));
      if (node.provenMs() != 0) {
        entries.add(
            Map.entry(node.provenMs(), node.name() + " is fenced, proven by " + node.proof()));
      }
      if (node.returnedMs() != 0) {
        entries.add(Map.entry(node.returnedMs(), node.name() + " is back online"));
      }
    }
    incident.guests().stream()
        .filter(guest -> guest.managed() && guest.fate() == Incident.Fate.RESTARTED)
        .mapToLong(Incident.AffectedGuest::runningMs)
        .max()
        .ifPresent(
            last ->
                entries.add(
                    Map.entry(
                        Math.max(last, incident.provenMs()), "the last recovered HA guest runs")));
    entries.sort(Map.Entry.comparingByKey());
    return entries;
  }

  /** As {@link #text}, for the API. Times are seconds. */
  public Map<String, Object> data(IntPredicate shown) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("number", incident.number());
    data.put("time", incident.lostMs() / 1000);
    data.put("title", title());
    data.put("open", incident.closed() ? 0 : 1);
    data.put("lost", incident.lostMs() / 1000.0);
    data.put("settled", incident.notified() ? 1 : 0);
    incident.failoverMs().ifPresent(ms -> data.put("failover-seconds", ms / 1000.0));
    incident
        .quorumLoss()
        .ifPresent(
            loss ->
                data.put(
                    "quorum",
                    Map.of(
                        "lost",
                        loss.lostMs() / 1000.0,
                        "regained",
                        loss.regainedMs() / 1000.0,
                        "by",
                        loss.witness())));
    data.put(
        "counts",
        Map.of(
            "guests", incident.guests().size(),
            "recovered",
                incident.guests().stream()
                    .filter(guest -> guest.managed() && guest.fate() == Incident.Fate.RESTARTED)
                    .count(),
            "unknown", unknown(),
            "down", incident.guests().stream().filter(Incident.AffectedGuest::isDown).count()));
    data.put("nodes", incident.nodes().stream().map(IncidentText::row).toList());
    data.put(
        "phases",
        phases().entrySet().stream()
            .map(
                phase ->
                    Map.of(
                        "name",
                        phase.getKey(),
                        "seconds",
                        phase.getValue() / 1000.0,
                        "estimated",
                        phase.getKey().equals("detection") ? 1 : 0))
            .toList());
    data.put(
        "guests",
        incident.guests().stream()
            .filter(guest -> shown.test(guest.vmid()))
            .map(this::row)
            .toList());
    if (!incident.holds().isEmpty()) {
      data.put(
          "holds",
          Map.of(
              "nodes",
              holders(),
              "resumed",
              resumed(),
              "stopped",
              discarded(),
              "seconds",
              longestResumedMs() / 1000.0,
              "only",
              incident.harmless() ? 1 : 0,
              "guests",
              holds(shown).stream().map(IncidentText::row).toList()));
    }
    if (!incident.displaced().isEmpty()) {
      data.put("displaced", displaced(shown));
    }
    data.put("text", text(shown));
    return data;
  }

  private static Map<String, Object> row(Incident.LostNode node) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("node", node.name());
    row.put("lost", node.lostMs() / 1000.0);
    if (node.provenMs() != 0) {
      row.put("proof", node.proof());
      row.put("fenced", node.provenMs() / 1000.0);
    }
    if (node.returnedMs() != 0) {
      row.put("returned", node.returnedMs() / 1000.0);
    }
    row.put(
        "evidence",
        node.evidence().stream()
            .map(
                entry ->
                    Map.of(
                        "time",
                        entry.timeMs() / 1000.0,
                        "kind",
                        entry.kind(),
                        "by",
                        entry.by(),
                        "detail",
                        entry.detail()))
            .toList());
    return row;
  }

  private static Map<String, Object> row(Incident.Hold hold) {
    return Map.of(
        "vmid",
        hold.vmid(),
        "type",
        hold.type().apiName(),
        "node",
        hold.node(),
        "since",
        hold.sinceMs() / 1000.0,
        "seconds",
        hold.durationMs() / 1000.0,
        "reason",
        hold.reason());
  }

  private static String service(Incident.AffectedGuest guest) {
    return guest.type().serviceType() + ":" + guest.vmid();
  }

  private Map<String, Object> row(Incident.AffectedGuest guest) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("vmid", guest.vmid());
    row.put("type", guest.type().apiName());
    row.put("name", guest.name());
    row.put("ha", guest.managed() ? 1 : 0);
    row.put("from", guest.from());
    row.put(
        "outcome",
        guest.isUnknown()
            ? "unknown"
            : guest.fate().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    incident
        .downtimeMs(guest)
        .ifPresent(
            ms -> {
              row.put("to", guest.to());
              row.put("running", guest.runningMs() / 1000.0);
              row.put("downtime", ms / 1000.0);
            });
    if (!guest.dataLoss().isEmpty()) {
      row.put("data-loss", guest.dataLoss());
    }
    return row;
  }
}
