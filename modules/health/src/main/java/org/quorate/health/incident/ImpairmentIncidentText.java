package org.quorate.health.incident;

import java.time.ZoneId;
import java.util.List;
import java.util.function.IntPredicate;
import org.quorate.ha.impairment.FaultTexts;
import org.quorate.health.Words;
import org.quorate.health.incident.ImpairmentIncident.Move;
import org.quorate.health.incident.ImpairmentIncident.Outcome;
import org.quorate.health.incident.IncidentReport.IncidentCounts;
import org.quorate.health.incident.IncidentReport.IncidentImpairment;
import org.quorate.health.incident.IncidentReport.IncidentMove;
import org.quorate.model.Message;
import org.quorate.model.Plural;
import org.quorate.model.VmId;

/** An evacuation or a quarantine as people and the API read it. */
public record ImpairmentIncidentText(ImpairmentIncident incident, ZoneId zone) {
  private Message cause() {
    return Message.of(
        "incident.impaired",
        "node {node} {fault}",
        incident.node(),
        FaultTexts.parse(incident.fault()));
  }

  private long moved() {
    return incident.moves().stream().filter(move -> move.arrivedMs() != 0).count();
  }

  private long seconds() {
    return seconds(
        incident.beganMs(), incident.moves().stream().mapToLong(Move::arrivedMs).max().orElse(0));
  }

  private static long seconds(long fromMs, long toMs) {
    return Math.max(0, toMs - fromMs) / 1000;
  }

  public Message title() {
    if (incident.quarantine()) {
      return Message.of("incident.quarantined", "{cause} after repeated failures", cause());
    }
    Message evacuated =
        Message.of(
            "incident.evacuated",
            "{cause}: HA evacuated {moved} of {n} {n|guest|guests}",
            cause(),
            moved(),
            incident.moves().size());
    return moved() == 0
        ? evacuated
        : Message.of(
            "incident.evacuated-within", "{evacuated} within {seconds} s", evacuated, seconds());
  }

  /** See {@link IncidentText#text}. */
  public String text(IntPredicate shown) {
    StringBuilder text =
        new StringBuilder(
            "Incident %d, %s: %s\n\n"
                .formatted(incident.number(), Words.time(incident.beganMs(), zone), title()));
    if (!incident.detail().isEmpty()) {
      text.append(incident.quarantine() ? "Effect: " : "Evidence: ")
          .append(incident.detail())
          .append('\n');
    }
    if (!incident.open()) {
      text.append("Ended: ").append(Words.time(incident.endedMs(), zone)).append('\n');
    } else if (incident.quarantine()) {
      text.append(
          "It ends when the node has been stable, or with 'ha-manager impairments release %s'.\n"
              .formatted(incident.node()));
    } else {
      text.append("Run 'ha-manager impairments' for the guests that are still on the node.\n");
    }
    if (!incident.quarantine()) {
      text.append("\nGuests:\n");
      moves(shown).forEach(move -> text.append("  ").append(line(move)).append('\n'));
      int hidden = incident.moves().size() - moves(shown).size();
      if (hidden > 0) {
        text.append("  %s not shown without VM.Audit\n".formatted(Plural.of(hidden, "guest")));
      }
    }
    return text.toString();
  }

  private List<Move> moves(IntPredicate shown) {
    return incident.moves().stream().filter(move -> shown.test(move.vmid())).toList();
  }

  private static String line(Move move) {
    String arrival =
        "node %s, within %d s".formatted(move.to(), seconds(move.orderedMs(), move.arrivedMs()));
    String why = ": see 'ha-manager why " + move.sid() + "'";
    return move.type().label(new VmId(move.vmid()))
        + " "
        + switch (move.outcome()) {
          case MOVING -> "is being moved";
          case MIGRATED -> "was migrated live to " + arrival;
          case RESTARTED -> "was restarted on " + arrival;
          case STAYED -> "has not left the node" + why;
          case STOPPED -> "no longer runs under HA" + why;
        };
  }

  /** Has the fields that clients expect of every incident; see {@link IncidentText#data}. */
  public IncidentReport data(IntPredicate shown) {
    IncidentImpairment details =
        new IncidentImpairment(
            incident.quarantine() ? "quarantine" : "evacuation",
            incident.node(),
            cause(),
            incident.detail(),
            moved(),
            seconds(),
            incident.endedMs() / 1000,
            moves(shown).stream().map(ImpairmentIncidentText::row).toList());
    return new IncidentReport(
        incident.number(),
        incident.beganMs() / 1000,
        title(),
        incident.open(),
        incident.beganMs() / 1000.0,
        incident.notified(),
        null,
        null,
        new IncidentCounts(
            incident.moves().size(), count(Outcome.RESTARTED), 0, count(Outcome.STOPPED)),
        List.of(),
        List.of(),
        List.of(),
        null,
        null,
        details,
        text(shown));
  }

  private long count(Outcome outcome) {
    return incident.moves().stream().filter(move -> move.outcome() == outcome).count();
  }

  private static IncidentMove row(Move move) {
    return new IncidentMove(
        move.vmid(),
        move.type().apiName(),
        move.outcome(),
        move.to(),
        seconds(move.orderedMs(), move.arrivedMs()));
  }
}
