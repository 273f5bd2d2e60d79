package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** The cluster file system of a node is slow; accesses time out if it is too slow. */
public record SlowFiles(NodeName node, long ms) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).slowFiles(ms);
  }

  @Override
  public void heal(World world) {
    world.node(node).slowFiles(0);
  }
}
