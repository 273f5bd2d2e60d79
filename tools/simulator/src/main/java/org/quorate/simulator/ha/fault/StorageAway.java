package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * A node cannot reach the storage of the guests' disks: nothing starts there, and processes blocked
 * on a write cannot be killed.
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
