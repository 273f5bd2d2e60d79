package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** A node crashes and boots several times. */
public record UnstableNode(NodeName node, Cycles cycles) implements Fault {
  @Override
  public void strike(World world) {
    cycles.repeat(new PowerCut(node), world);
  }

  @Override
  public void heal(World world) {}
}
