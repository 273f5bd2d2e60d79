package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** Probes from this node reach no guest, because the node's network has failed, not the guests. */
public record SilentNode(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.lives.mute(node, true);
  }

  @Override
  public void heal(World world) {
    world.lives.mute(node, false);
  }
}
