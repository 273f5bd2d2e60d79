package org.quorate.ha.crm;

import java.util.Optional;
import org.quorate.ha.HaEvent;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;

/** Executes the {@link AffinityPlan}, after all other decisions of the round. */
record AffinityMoves(ManagerRound round) {
  void consider() {
    PlacementReading placement = round.reading.placement();
    if (placement.rules().nonStrict().services().isEmpty()) {
      round.extra.remove(AffinityAttempts.FIELD);
      return;
    }
    long now = round.reading.wallSeconds();
    AffinityPlan plan =
        new AffinityPlan(
            placement,
            round.rules.compiled(),
            round.status(),
            round.configs,
            round.impairments::isUnavailable,
            now);
    Optional<AffinityPlan.Move> next = plan.next();
    next.ifPresent(this::order);
    next.map(move -> plan.attempts().with(move.bundle(), move.target(), now))
        .orElse(plan.attempts())
        .store(round.extra);
  }

  private void order(AffinityPlan.Move move) {
    for (ServiceId sid : move.bundle()) {
      ServiceState how = GuestType.VM.matches(sid) ? ServiceState.MIGRATE : ServiceState.RELOCATE;
      round.report(
          HaEvent.of(
              "affinity_move",
              "service",
              sid,
              "action",
              how.text(),
              "to",
              move.target(),
              "rules",
              NodeReasons.quoted(move.rules())));
      round.change(sid, how, round.record(sid).node(), move.target(), null);
    }
  }
}
