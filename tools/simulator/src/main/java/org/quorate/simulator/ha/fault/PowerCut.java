package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** A node loses power and is later powered on. */
public record PowerCut(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).powerOff();
  }

  @Override
  public void heal(World world) {
    world.node(node).powerOn();
  }
}
