package org.quorate.ha.forecast;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.quorate.ha.placement.ReplicatedGuest;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Plural;
import org.quorate.model.ServiceId;

/** A forecast as human-readable text. */
public final class ForecastText {
  /** The groups of guests that do not run at the end of the simulation. */
  private enum Fate {
    LOST("not recovered"),
    OVERCOMMITS("may fail to start"),
    DISPLACED("expendable, down until there is room");

    private final String heading;

    Fate(String heading) {
      this.heading = heading;
    }

    static Fate of(Forecast.Stranded guest) {
      return switch (guest.shortage()) {
        case NONE -> LOST;
        case OVERCOMMITS -> OVERCOMMITS;
        case DISPLACED -> DISPLACED;
      };
    }

    String clause(long guests) {
      return switch (this) {
        case LOST -> Plural.of(guests, "HA guest") + " cannot be recovered";
        case OVERCOMMITS -> Plural.of(guests, "HA guest") + " may fail to start for lack of memory";
        case DISPLACED ->
            Plural.of(guests, "expendable guest")
                + (guests == 1 ? " is" : " are")
                + " down until there is room";
      };
    }
  }

  private ForecastText() {}

  /** The lines, without line terminators. */
  public static List<String> of(Forecast forecast) {
    List<String> lines = new ArrayList<>();
    List<Forecast.Restart> restarts = forecast.restarts();

    List<Forecast.Move> moves = forecast.moves();
    Set<NodeName> lost = forecast.lost();
    String die = lost.size() == 1 ? " fails now: " : " fail now: ";
    lines.add("If " + join(lost, " and ") + die + verdict(forecast));
    if (!restarts.isEmpty()) {
      lines.add("  restarted, in this order:");
      int number = 0;
      for (Forecast.Restart restart : restarts) {
        lines.add(restart(++number, restart));
        notes(restart).forEach(note -> lines.add("         " + note));
      }
    }
    if (!moves.isEmpty()) {
      boolean live = moves.stream().noneMatch(move -> move.roomFor().isPresent());
      lines.add(live ? "  migrated as a consequence:" : "  moved as a consequence:");
      for (Forecast.Move move : moves) {
        lines.add(
            "    " + guest(move.sid(), move.name()) + " from " + move.from() + " to " + move.to());
        move.roomFor().ifPresent(other -> lines.add("         " + shutDownFor(other)));
      }
    }
    for (Fate fate : Fate.values()) {
      List<Forecast.Stranded> guests = stranded(forecast, fate);
      if (!guests.isEmpty()) {
        lines.add("  " + fate.heading + ":");
      }
      for (Forecast.Stranded guest : guests) {
        lines.add(
            "    " + guest(guest.sid(), guest.name()) + " of " + guest.from() + ": " + guest.why());
      }
    }
    forecast.warnings().forEach(warning -> lines.add("  warning: " + warning));
    return lines;
  }

  private static String verdict(Forecast forecast) {
    if (!forecast.quorate()) {
      return String.format(
          Locale.ROOT,
          "the remaining nodes have %s of the %s votes needed%s, so there is no quorum and"
              + " nothing is started.",
          forecast.votes(),
          forecast.quorum(),
          forecast.witnessAway() ? " (the QDevice does not vote)" : "");
    }
    int restarts = forecast.restarts().size();
    List<String> clauses = new ArrayList<>();
    if (restarts > 0) {
      clauses.add(
          Plural.of(restarts, "HA guest")
              + (restarts == 1 ? " fails over" : " fail over")
              + " within "
              + seconds(forecast.endsMs()));
    }
    for (Fate fate : Fate.values()) {
      long guests =
          stranded(forecast, fate).stream().filter(Forecast.Stranded::highlyAvailable).count();
      if (guests > 0) {
        clauses.add(fate.clause(guests));
      }
    }
    return (clauses.isEmpty() ? "no HA guest has to be restarted" : join(clauses, ", "))
        + (forecast.settled() ? "." : "; the guest placement does not stabilize.");
  }

  private static List<Forecast.Stranded> stranded(Forecast forecast, Fate fate) {
    return forecast.stranded().stream().filter(row -> Fate.of(row) == fate).toList();
  }

  static Message shutDownFor(ServiceId other) {
    return Message.of("forecast.preempted", "it is shut down to make room for {sid}", other);
  }

  private static String restart(int number, Forecast.Restart row) {
    // String.format would take a tenth of the time of a large cluster's forecasts.
    String position = Integer.toString(number);
    return " ".repeat(Math.max(4, 7 - position.length()))
        + position
        + ". "
        + guest(row.sid(), row.name())
        + " on "
        + row.to()
        + ": start after "
        + seconds(row.orderedMs())
        + ", running after "
        + seconds(row.runsMs());
  }

  private static List<String> notes(Forecast.Restart restart) {
    List<String> notes = new ArrayList<>();
    restart
        .replica()
        .ifPresent(replica -> {
          String where = replica.node().equals(restart.to()) ? "there" : "on " + replica.node();
          notes.add("from its replica " + where + ", " + age(replica) + ": later writes are lost");
          restart.passedOver().forEach(newer -> notes.add(passedOver(newer)));
        });
    restart.refusals().forEach(refusal -> notes.add("not on " + refusal));
    restart.waits().forEach(wait -> notes.add(wait(wait)));
    restart
        .probe()
        .ifPresent(check ->
            notes.add(
                "probed by %s: the grace period ends after %s"
                    .formatted(check.probe().shown(), seconds(restart.graceEndsMs(check)))));
    return notes;
  }

  private static String passedOver(Forecast.PassedOver newer) {
    return "the newer replica on %s, %s, is skipped: %s"
        .formatted(newer.replica().node(), age(newer.replica()), newer.why());
  }

  private static String age(Forecast.Replica replica) {
    return ReplicatedGuest.ageText(replica.minutes());
  }

  private static String wait(Forecast.Wait wait) {
    Set<ServiceId> after = wait.after();
    String rule = " (start order '" + wait.rule() + "')";
    return wait.inVain()
        ? "after a timeout waiting for " + join(after, ", ") + rule
        : "when " + join(after, ", ") + (after.size() == 1 ? " is" : " are") + " ready" + rule;
  }

  private static String guest(ServiceId sid, String name) {
    return sid + (name.isEmpty() ? "" : " (" + name + ")");
  }

  private static String seconds(long ms) {
    return Math.round(ForecastData.toSeconds(ms)) + " s";
  }

  private static String join(Collection<?> words, String by) {
    return String.join(by, words.stream().map(Objects::toString).toList());
  }
}
