package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * fence.cfg is changed to name a switch that is not the node's and always reports off, such as a
 * nonexistent outlet. It never passes a check, so every guarantee holds.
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
