package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** Not a fault: an administrator enables and disables maintenance mode on a node. */
public record Maintenance(NodeName by, NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.command(by, "enable-node-maintenance " + node);
  }

  @Override
  public void heal(World world) {
    world.command(by, "disable-node-maintenance " + node);
  }
}
