package org.quorate.simulator.ha.fault;

import java.util.List;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Profile;
import org.quorate.simulator.ha.world.World;

/**
 * Not a fault: the nodes switch gracefully to the daemon of the other profile, one after another.
 *
 * @param gapMs between two nodes
 */
public record RollingUpgrade(List<NodeName> order, long gapMs, Profile to) implements Fault {
  /** The upgrade of a large cluster must also end before the run does. */
  private static final long LONGEST_MS = 200_000;

  public RollingUpgrade {
    order = List.copyOf(order);
    gapMs = Math.min(gapMs, LONGEST_MS / order.size());
  }

  @Override
  public void strike(World world) {
    ShutdownRequest restart =
        new ShutdownRequest(
            ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.CONDITIONAL);
    for (int i = 0; i < order.size(); i++) {
      NodeName node = order.get(i);
      world.schedule.after(
          i * gapMs,
          () -> {
            world.node(node).setProfile(to);
            world.node(node).shutDown(restart);
          });
    }
  }

  @Override
  public void heal(World world) {
    // an upgrade is not reverted
  }
}
