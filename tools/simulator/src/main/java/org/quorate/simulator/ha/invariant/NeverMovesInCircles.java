package org.quorate.simulator.ha.invariant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * Without a new fault or command, a guest is evacuated at most {@value #EVACUATIONS_MAX} times,
 * even if it takes the fault along. It fails back only after the hold-down time, which doubles with
 * each outage.
 */
public final class NeverMovesInCircles extends Invariant {
  static final int EVACUATIONS_MAX = 3;

  /** The evacuations that are ordered; one counts when the guest has arrived. */
  private final Map<ServiceId, Move> underWay = new TreeMap<>();

  /** The nodes that each guest has left since the last external change. */
  private final Map<ServiceId, List<NodeName>> left = new HashMap<>();

  @Override
  public void managed(World world, Witnesses.Management round) {
    for (Move move : List.copyOf(underWay.values())) {
      if (move.to().runs(move.guest()) && Placements.clocksAreRight(world)) {
        underWay.remove(move.guest());
        List<NodeName> nodes = left.computeIfAbsent(move.guest(), _ -> new ArrayList<>());
        nodes.add(move.from().name);
        check(nodes.size() <= EVACUATIONS_MAX, () -> move.guest() + " was evacuated from " + nodes);
      }
    }
    for (Move move : Move.of(world, round)) {
      underWay.remove(move.guest());
      if (move.kind() == Move.Kind.EVACUATION) {
        underWay.put(move.guest(), move);
      } else if (move.isFailback(world, round.after())
          && world.node(round.by()).facilities.isSteady(Facilities.LAG_MS)) {
        failsBack(world, move);
      }
    }
  }

  private void failsBack(World world, Move move) {
    for (Facility need : world.demands.monitoring().needs(move.guest())) {
      if (world.demands.enables(ImpairmentAction.AVOID, move.guest(), need.kind())) {
        check(
            !move.to().facilities.isEvidentlyRecovering(need),
            () -> move + " within the hold-down time of " + need.name());
      }
    }
  }

  @Override
  public void stirred() {
    underWay.clear();
    left.clear();
  }
}
