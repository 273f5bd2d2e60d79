package org.quorate.simulator.ha.invariant;

import java.util.ArrayList;
import java.util.List;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * Guests migrate off at most {@code max-nodes} impaired nodes at a time. A node stops counting when
 * one of its faults ends or its daemon is disturbed.
 */
public final class EvacuationLimitHolds extends Invariant {
  /** An evacuation, and the faults that its node had when it was ordered. */
  private record Order(Move move, String uid, List<Facility> faults, long atMs) {
    boolean lasts(ManagerStatus status) {
      Facilities own = move.from().facilities;
      long forMs = move.from().nowMs() - atMs + Facilities.LAG_MS;
      return status.services().get(move.guest()) instanceof ServiceRecord record
          && record.uid().equals(uid)
          && own.isSteady(forMs)
          && !own.reloads.occurredWithin(forMs)
          && faults.stream().allMatch(fault -> own.of(fault).hasLasted(forMs));
    }
  }

  private final List<Order> underWay = new ArrayList<>();

  @Override
  public void managed(World world, Witnesses.Management round) {
    underWay.removeIf(order -> !order.lasts(round.after()));
    for (Move move : Move.of(world, round)) {
      if (move.kind() == Move.Kind.EVACUATION
          && world.node(round.by()).facilities.isSteady(Facilities.LAG_MS)
          && round.after().services().get(move.guest()) instanceof ServiceRecord record) {
        List<Facility> faults =
            Placements.bundle(Placements.rules(world), move.guest()).stream()
                .flatMap(member -> world.demands.monitoring().concerns(member).stream())
                .filter(one -> move.from().facilities.of(one).occurredWithin(Facilities.LAG_MS))
                .toList();
        underWay.add(new Order(move, record.uid(), faults, world.schedule.nowMs()));
        List<NodeName> nodes =
            underWay.stream().map(order -> order.move().from().name).distinct().toList();
        check(
            nodes.size()
                <= world.demands.monitoring().settings().number(ImpairmentOption.MAX_NODES),
            () -> nodes + " are evacuated at the same time");
      }
    }
  }
}
