package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * A node's storage path stalls. A VM that is killed exits, but the host keeps its write requests
 * and sends them when the path returns.
 */
public record QueuedWrites(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).queueWrites(true);
  }

  @Override
  public void heal(World world) {
    world.node(node).queueWrites(false);
  }
}
