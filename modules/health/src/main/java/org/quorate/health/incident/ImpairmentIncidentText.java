package org.quorate.health.incident;

import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import org.quorate.health.Words;
import org.quorate.health.incident.ImpairmentIncident.Move;
import org.quorate.health.incident.ImpairmentIncident.Outcome;
import org.quorate.model.VmId;
import tools.jackson.databind.json.JsonMapper;

/** An evacuation or a quarantine as people and the API read it. */
public record ImpairmentIncidentText(ImpairmentIncident incident, ZoneId zone) {
  /**
   * The field {@code impairment} of an incident's row.
   *
   * @param kind {@code evacuation} or {@code quarantine}
   * @param moved the guests that run on other nodes, including those that are not shown
   * @param seconds from the first order until the last of them did
   * @param ended in seconds since 1970; 0 while the incident is open
   */
  public record Details(
      String kind,
      String node,
      String cause,
      String detail,
      long moved,
      long seconds,
      long ended,
      List<MoveRow> moves) {}

  /**
   * @param seconds from its order until it ran on the target; 0 without one
   */
  public record MoveRow(int vmid, String type, String outcome, String to, long seconds) {}

  private String cause() {
    return "node " + incident.node() + " " + incident.fault();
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

  public String title() {
    return incident.quarantine()
        ? cause() + " after repeated failures"
        : "%s: HA evacuated %d of %s%s"
            .formatted(
                cause(),
                moved(),
                Words.count(incident.moves().size(), "guest"),
                moved() == 0 ? "" : " within " + seconds() + " s");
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
        text.append("  %s not shown without VM.Audit\n".formatted(Words.count(hidden, "guest")));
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
  public Map<String, Object> data(IntPredicate shown) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("number", incident.number());
    data.put("time", incident.beganMs() / 1000);
    data.put("title", title());
    data.put("open", incident.open() ? 1 : 0);
    data.put("lost", incident.beganMs() / 1000.0);
    data.put("settled", incident.notified() ? 1 : 0);
    data.put(
        "counts",
        Map.of(
            "guests",
            incident.moves().size(),
            "recovered",
            count(Outcome.RESTARTED),
            "unknown",
            0,
            "down",
            count(Outcome.STOPPED)));
    List.of("nodes", "phases", "guests").forEach(key -> data.put(key, List.of()));
    Details details =
        new Details(
            incident.quarantine() ? "quarantine" : "evacuation",
            incident.node(),
            cause(),
            incident.detail(),
            moved(),
            seconds(),
            incident.endedMs() / 1000,
            moves(shown).stream().map(ImpairmentIncidentText::row).toList());
    data.put("impairment", JsonMapper.shared().convertValue(details, Map.class));
    data.put("text", text(shown));
    return data;
  }

  private long count(Outcome outcome) {
    return incident.moves().stream().filter(move -> move.outcome() == outcome).count();
  }

  private static MoveRow row(Move move) {
    return new MoveRow(
        move.vmid(),
        move.type().apiName(),
        move.outcome().name().toLowerCase(Locale.ROOT),
        move.to(),
        seconds(move.orderedMs(), move.arrivedMs()));
  }
}
