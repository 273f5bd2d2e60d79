package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * fence.cfg is changed to name a switch that is not the node's and always says off, such as an
 * outlet that does not exist. It never passes a check, so every promise holds.
 */
public record MisconfiguredBmc(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).bmc.configure(false);
  }

  @Override
  public void heal(World world) {
    world.node(node).bmc.configure(true);
  }
}
