package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * A node's writes are held up, beginning with the next status that it writes. They wait on their
 * way to the cluster file system, possibly for longer than a takeover. They time out, and all take
 * effect when the fault ends.
 */
public record LateChanges(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).holdWrites(true);
  }

  @Override
  public void heal(World world) {
    world.node(node).holdWrites(false);
  }
}
