package org.quorate.ha.forecast;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.ha.crm.EvacuationPlan;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.Impairments;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Plays the nodes' part in impairments: it confirms faults after their grace period, and orders the
 * relocations for storages.
 */
final class ForecastFaults {
  /** The period of the storage sensor, which also stands for the time to notice a fault. */
  private static final long STEP_MS = 5_000;

  /** Rounds of the master and an LRM, and one to spare. */
  private static final long QUIET_MS = 30_000;

  private ForecastFaults() {}

  /**
   * Replaces the cluster's impairments, without the reports of lost nodes, which the master does
   * not read.
   */
  static void report(ForecastCluster world, Impairments impairments) {
    Map<NodeName, ImpairmentReport> reports = new HashMap<>(impairments.reports());
    reports.keySet().removeAll(world.lost);
    world.placement = world.placement.with(impairments.with(reports));
  }

  /**
   * Simulates until all faults are confirmed and nothing moves any more.
   *
   * @param limitMs counted from the end of each grace period
   * @return false if the cluster does not settle
   */
  static boolean play(ForecastCluster world, Impairments faults, long limitMs) {
    long beginMs = world.nowMs;
    SortedSet<Long> changesMs = new TreeSet<>(Set.of(0L));
    faults.reports().values().stream()
        .flatMap(report -> report.impairments().stream())
        .filter(ForecastFaults::isPending)
        .forEach(one -> changesMs.add(confirmedMs(one, faults)));
    boolean settled = true;
    for (long changeMs : changesMs) {
      world.skipTo(beginMs + changeMs);
      report(world, after(faults, changeMs));
      long nextMs =
          changesMs.stream().filter(later -> later > changeMs).findFirst().orElse(Long.MAX_VALUE);
      settled = settle(world, beginMs + Math.min(nextMs, changeMs + limitMs));
    }
    return settled;
  }

  private static boolean settle(ForecastCluster world, long untilMs) {
    long busyMs = world.nowMs;
    while (world.nowMs < untilMs) {
      world.relocations.clear();
      verdicts(world)
          .forEach((sid, verdict) -> {
            if (verdict instanceof EvacuationVerdict.Leave
                && verdict.cause().kind() == ImpairmentKind.STORAGE) {
              world.relocations.add(sid);
            }
          });
      if (!world.play(Math.min(untilMs, world.nowMs + STEP_MS), false)) {
        return false;
      }
      if (!Convergence.isOver(world)) {
        busyMs = world.nowMs;
      } else if (world.nowMs - busyMs >= QUIET_MS) {
        return true;
      }
    }
    return false;
  }

  static Map<ServiceId, EvacuationVerdict> verdicts(ForecastCluster world) {
    return EvacuationPlan.of(world.placement, world.status, world.services);
  }

  static boolean isPending(Impairment one) {
    return one.stage() == Impairment.Stage.SUSPECTED && !one.kind().concernsAllGuests();
  }

  private static long confirmedMs(Impairment one, Impairments faults) {
    return STEP_MS + 1000 * Math.max(0, faults.settings().graceSeconds(one.kind()) - one.seconds());
  }

  private static Impairments after(Impairments faults, long elapsedMs) {
    Map<NodeName, ImpairmentReport> reports = new HashMap<>(faults.reports());
    reports.replaceAll((_, report) ->
        report.with(
            report.impairments().stream()
                .map(one ->
                    isPending(one) && confirmedMs(one, faults) <= elapsedMs
                        ? new Impairment(
                            one.facility(),
                            Impairment.Stage.CONFIRMED,
                            one.seconds() + elapsedMs / 1000,
                            one.detail())
                        : one)
                .toList()));
    return faults.with(reports);
  }
}
