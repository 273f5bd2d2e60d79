package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * A node is quarantined only after enough absences, and only until it has been in service for the
 * configured time.
 */
public final class QuarantineEnds extends Invariant {
  /** A round's result takes effect within this time of its reading, unless the master stalls. */
  private static final long ROUND_MS = 15_000;

  private final Map<NodeName, Integer> absences = new HashMap<>();

  /** When each node last returned to service. */
  private final Map<NodeName, Long> returnedMs = new HashMap<>();

  @Override
  public void managed(World world, Witnesses.Management round) {
    for (SimNode node : world.nodes()) {
      if (!round.before().node(node.name).isOperational()) {
        returnedMs.put(node.name, node.nowMs());
      } else if (!round.after().node(node.name).isOperational()) {
        absences.merge(node.name, 1, Integer::sum);
        returnedMs.put(node.name, node.nowMs());
      }
    }
    ImpairmentSettings settings = world.demands.monitoring().settings();
    for (NodeName node : Impairments.quarantined(round.after())) {
      int times = absences.getOrDefault(node, 0);
      check(
          times >= settings.number(ImpairmentOption.QUARANTINE_FAILURES),
          () -> node + " is quarantined after " + times + " absences");
      long stableMs = world.schedule.nowMs() - returnedMs.getOrDefault(node, 0L);
      if (Placements.clocksAreRight(world) && world.node(round.by()).isPrompt(ROUND_MS)) {
        check(
            stableMs <= settings.number(ImpairmentOption.QUARANTINE_TIME) * 1000L + ROUND_MS,
            () -> node + " is still quarantined after " + stableMs / 1000 + " s in service");
      }
    }
  }
}
