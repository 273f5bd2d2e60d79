package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** The guests of this node have so many cached writes that a working storage needs this long. */
public record SlowDrains(NodeName node, long drainMs) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).held.slowDrains(drainMs);
  }

  @Override
  public void heal(World world) {
    world.node(node).held.slowDrains(0);
  }
}
