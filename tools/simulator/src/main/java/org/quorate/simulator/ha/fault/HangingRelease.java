package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** The volumes of containers cannot be unmounted on a node, and its page cache writes on. */
public record HangingRelease(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).hangReleases(true);
  }

  @Override
  public void heal(World world) {
    world.node(node).hangReleases(false);
  }
}
