package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * A node does not reach the storage of the guests' disks: nothing starts there, and processes that
 * wait for a write cannot be ended.
 */
public record StorageAway(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).loseStorage();
  }

  @Override
  public void heal(World world) {
    world.node(node).regainStorage();
  }
}
