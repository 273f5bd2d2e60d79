package org.quorate.ha.crm;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.quorate.ha.HaEvent;
import org.quorate.ha.placement.Rebalancing;
import org.quorate.ha.placement.Rebalancing.Outcome;
import org.quorate.model.GuestType;

/** Migrates services off heavily loaded nodes, as if an administrator had requested it. */
final class Balancing {
  private static final int DIGITS_TOLD = 2;

  private final ManagerRound round;

  Balancing(ManagerRound round) {
    this.round = round;
  }

  void consider() {
    if (!round.scheduling.settings().autoRebalance()) {
      return; // narrowing the rules for all services is most of a large cluster's round
    }
    Rebalancing.Step step =
        Rebalancing.step(
            round.rebalanceRounds,
            round.scheduling.settings(),
            round.scheduling.usage(),
            round.rules.withinReplicas(round.services),
            round.services,
            round.configs,
            round.reading.placement().eligibility(),
            round.reading.placement().rules().nonStrict());
    round.rebalanceRounds = step.rounds();
    switch (step.outcome()) {
      case Outcome.Nothing() -> {}
      case Outcome.Failed(var reason, var service) ->
          round.report(HaEvent.problem("balancing_failed", "reason", reason, "service", service));
      case Outcome.Move move -> order(move);
    }
  }

  private void order(Outcome.Move move) {
    String task = GuestType.VM.matches(move.leader()) ? "migrate" : "relocate";
    round.report(
        HaEvent.of(
            "auto_rebalance",
            "service",
            move.leader(),
            "action",
            task,
            "to",
            move.target(),
            "imbalance_before",
            told(move.before()),
            "imbalance_after",
            told(move.after())));
    String line = task + " " + move.leader() + " " + move.target();
    new ServiceMigrations(round).queue(line, task, move.leader(), move.target());
  }

  private static double told(double imbalance) {
    return new BigDecimal(imbalance).setScale(DIGITS_TOLD, RoundingMode.HALF_EVEN).doubleValue();
  }
}
