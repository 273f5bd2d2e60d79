package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** A node stays a member and cannot write the cluster file system, so it loses its lease. */
public record FullRootDisk(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).fillDisk(true);
  }

  @Override
  public void heal(World world) {
    world.node(node).fillDisk(false);
  }
}
