package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorate.simulator.ha.world.Line;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * A queued administrator command is executed by exactly one effective master round, regardless of
 * crashes. If it is unknown whether the command was queued, it is executed at most once.
 */
public final class ExactlyOnceCommand extends Invariant {
  private final Map<Long, Integer> done = new HashMap<>();

  @Override
  public void managed(World world, Witnesses.Management round) {
    for (Line order : round.orders()) {
      int times = done.merge(order.order(), 1, Integer::sum);
      check(times == 1, () -> order + " was executed again by " + round.by());
    }
  }

  @Override
  public void discarded(List<Line> orders) {
    orders.forEach(order -> done.remove(order.order()));
  }

  @Override
  public void settled(World world, List<String> unsettled) {
    if (unsettled.isEmpty()) {
      world
          .orders()
          .forEach((order, queued) -> {
            if (queued) {
              check(done.containsKey(order), () -> "command " + order + " was lost");
            }
          });
    }
  }
}
