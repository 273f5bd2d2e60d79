package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** An uplink fails and returns several times. */
public record FlappingUplink(NodeName node, String bridge, Cycles cycles) implements Fault {
  @Override
  public void strike(World world) {
    cycles.repeat(new LostUplink(node, bridge), world);
  }

  @Override
  public void heal(World world) {}
}
