package org.quorate.health.incident;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.explain.DecisionFormats;
import org.quorate.ha.hold.DiscardReasons;
import org.quorate.ha.text.TextFormats;
import org.quorate.health.Words;
import org.quorate.health.incident.IncidentReport.IncidentCounts;
import org.quorate.health.incident.IncidentReport.IncidentDisplacement;
import org.quorate.health.incident.IncidentReport.IncidentEvidence;
import org.quorate.health.incident.IncidentReport.IncidentGuest;
import org.quorate.health.incident.IncidentReport.IncidentGuestOutcome;
import org.quorate.health.incident.IncidentReport.IncidentHold;
import org.quorate.health.incident.IncidentReport.IncidentHolds;
import org.quorate.health.incident.IncidentReport.IncidentNode;
import org.quorate.health.incident.IncidentReport.IncidentPhase;
import org.quorate.health.incident.IncidentReport.IncidentQuorum;
import org.quorate.model.Message;
import org.quorate.model.Plural;

/** An incident as people and the API read it. */
public record IncidentText(Incident incident, ZoneId zone) {
  private static final TextFormats READ_BACK = new TextFormats();

  static {
    var unused =
        READ_BACK.add(values ->
            Message.of(
                "incident.evidence.read-back",
                "{device}: {seen} of {needed}",
                values[0],
                values[1],
                values[2]));
  }

  private static Message seconds(long ms) {
    return Message.of("incident.seconds", "{n} s", Message.decimal(ms / 1000.0, 1));
  }

  private List<String> lost() {
    return incident.nodes().stream().map(Incident.LostNode::name).toList();
  }

  public Message nodes() {
    return Message.of(
        "incident.nodes", "{n|node|nodes} {names}", lost().size(), Words.list(lost()));
  }

  public Message title() {
    List<Message> parts = new ArrayList<>();
    long fromReplica =
        incident.guests().stream().filter(guest -> !guest.dataLoss().isEmpty()).count();
    incident
        .failoverMs()
        .ifPresent(ms ->
            parts.add(
                Message.of(
                    "incident.restarted",
                    "HA restarted {n} {n|guest|guests} within {time}",
                    recovered(),
                    seconds(ms))));
    if (fromReplica > 0) {
      parts.add(
          Message.of("incident.from-replica", "{n} from a replica, with data loss", fromReplica));
    }
    if (resumed() > 0) {
      parts.add(
          Message.of(
              "incident.resumed",
              "{n} {n|guest|guests} resumed after a hold of up to {time}",
              resumed(),
              seconds(longestResumedMs())));
    }
    if (discarded() > 0) {
      parts.add(
          Message.of(
              "incident.not-resumed", "{n} held {n|guest|guests} did not resume", discarded()));
    }
    if (down() > 0) {
      parts.add(Message.of("incident.not-recovered", "{n} {n|guest|guests} not recovered", down()));
    }
    if (unknown() > 0) {
      parts.add(
          Message.of(
              "incident.state-unknown", "the state of {n} {n|guest|guests} is unknown", unknown()));
    }
    return cause().then(": ", Message.joined(", ", parts));
  }

  private long recovered() {
    return incident.guests().stream()
        .filter(guest -> guest.managed() && guest.fate() == Incident.Fate.RESTARTED)
        .count();
  }

  private long down() {
    return incident.guests().stream().filter(Incident.AffectedGuest::isDown).count();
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

  private Message cause() {
    if (onlyLeases()) {
      return holders().isEmpty()
          ? Message.of("incident.lease-expired", "the HA lease expired")
          : Message.of(
              "incident.lease-expired-on",
              "the HA lease expired on {nodes}",
              Words.list(holders()));
    }
    Incident.QuorumLoss loss = incident.quorumLoss().orElse(null);
    if (loss == null) {
      return incident.harmless()
          ? Message.of("incident.contact-lost", "{nodes} lost contact with the cluster", nodes())
          : Message.of("incident.failed", "{nodes} failed", nodes());
    }
    Message time = seconds(loss.regainedMs() - loss.lostMs());
    return incident.nodes().isEmpty() || incident.harmless()
        ? Message.of("incident.no-quorum", "the cluster had no quorum for {time}", time)
        : Message.of(
            "incident.failed-without-quorum",
            "{nodes} failed, and the cluster had no quorum for {time}",
            nodes(),
            time);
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
    text.append("\nTimeline, from the failure:\n").append(new IncidentTimeline(incident).text());
    text.append("\nPhases:\n");
    phases()
        .forEach((phase, ms) ->
            text.append(
                "  %-10s %8s%s\n"
                    .formatted(
                        phase,
                        seconds(ms),
                        phase.equals("detection") ? "  (Corosync's timeouts; not measured)" : "")));
    text.append(
        incident.guests().isEmpty()
            ? "\nNo guest was running there.\n"
            : "\nGuests (downtime until the guest ran again, without its boot):\n");
    incident.guests().stream()
        .filter(guest -> shown.test(guest.vmid()))
        .forEach(guest -> text.append("  ").append(guest(guest)).append('\n'));
    long hidden = incident.guests().stream().filter(guest -> !shown.test(guest.vmid())).count();
    if (hidden > 0) {
      text.append("  ").append(Plural.of(hidden, "guest")).append(" not shown without VM.Audit\n");
    }
  }

  private static String service(Incident.AffectedGuest guest) {
    return guest.type().serviceType() + ":" + guest.vmid();
  }

  /** As {@link #text}, for the API. */
  public IncidentReport data(IntPredicate shown) {
    return new IncidentReport(
        incident.number(),
        incident.lostMs() / 1000,
        title(),
        !incident.closed(),
        incident.lostMs() / 1000.0,
        incident.notified(),
        inSeconds(incident.failoverMs()),
        incident.quorumLoss().map(IncidentText::row).orElse(null),
        new IncidentCounts(incident.guests().size(), recovered(), unknown(), down()),
        incident.nodes().stream().map(IncidentText::row).toList(),
        phases().entrySet().stream().map(IncidentText::row).toList(),
        incident.guests().stream()
            .filter(guest -> shown.test(guest.vmid()))
            .map(this::row)
            .toList(),
        incident.holds().isEmpty()
            ? null
            : new IncidentHolds(
                holders(),
                resumed(),
                discarded(),
                longestResumedMs() / 1000.0,
                incident.harmless(),
                holds(shown).stream().map(IncidentText::row).toList()),
        incident.displaced().isEmpty()
            ? null
            : displaced(shown).stream().map(IncidentText::row).toList(),
        null,
        text(shown));
  }

  private static @Nullable Double inSeconds(OptionalLong ms) {
    return ms.isPresent() ? ms.getAsLong() / 1000.0 : null;
  }

  private static IncidentQuorum row(Incident.QuorumLoss loss) {
    return new IncidentQuorum(loss.lostMs() / 1000.0, loss.regainedMs() / 1000.0, loss.witness());
  }

  private static IncidentPhase row(Map.Entry<String, Long> phase) {
    return new IncidentPhase(
        phase.getKey(), phase.getValue() / 1000.0, phase.getKey().equals("detection"));
  }

  private static IncidentDisplacement row(Incident.DisplacedGuest guest) {
    return new IncidentDisplacement(guest.sid(), guest.vmid(), DecisionFormats.parse(guest.what()));
  }

  private static IncidentNode row(Incident.LostNode node) {
    boolean fenced = node.provenMs() != 0;
    return new IncidentNode(
        node.name(),
        node.lostMs() / 1000.0,
        fenced ? node.proof() : null,
        fenced ? node.provenMs() / 1000.0 : null,
        node.returnedMs() != 0 ? node.returnedMs() / 1000.0 : null,
        node.evidence().stream().map(IncidentText::row).toList());
  }

  private static IncidentEvidence row(Incident.LedgerEntry entry) {
    return new IncidentEvidence(entry.timeMs() / 1000.0, entry.kind(), entry.by(), detail(entry));
  }

  /** The ledger stores plain text. */
  private static Message detail(Incident.LedgerEntry entry) {
    if (entry.kind().equals("read-back-off")) {
      return READ_BACK.parse(entry.detail());
    }
    return entry.kind().equals("guests-held")
        ? Message.of(
            "incident.evidence.guests-held",
            "it confirmed over another network that its lease has ended and its HA guests are held")
        : Message.verbatim(entry.detail());
  }

  private static IncidentHold row(Incident.Hold hold) {
    return new IncidentHold(
        hold.vmid(),
        hold.type().apiName(),
        hold.node(),
        hold.sinceMs() / 1000.0,
        hold.durationMs() / 1000.0,
        DiscardReasons.parse(hold.reason()));
  }

  private IncidentGuest row(Incident.AffectedGuest guest) {
    OptionalLong downtimeMs = incident.downtimeMs(guest);
    return new IncidentGuest(
        guest.vmid(),
        guest.type().apiName(),
        guest.name(),
        guest.managed(),
        guest.from(),
        switch (guest.fate()) {
          case DOWN -> guest.isUnknown() ? IncidentGuestOutcome.UNKNOWN : IncidentGuestOutcome.DOWN;
          case ERROR -> IncidentGuestOutcome.ERROR;
          case RESTARTED -> IncidentGuestOutcome.RESTARTED;
          case KEPT_RUNNING -> IncidentGuestOutcome.KEPT_RUNNING;
          case REMOVED -> IncidentGuestOutcome.REMOVED;
        },
        downtimeMs.isPresent() ? guest.to() : null,
        downtimeMs.isPresent() ? guest.runningMs() / 1000.0 : null,
        inSeconds(downtimeMs),
        guest.dataLoss().isEmpty() ? null : DecisionFormats.parse(guest.dataLoss()));
  }
}
