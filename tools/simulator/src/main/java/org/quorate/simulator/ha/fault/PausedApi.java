package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** The API daemon, which starts, stops and migrates guests, gets no CPU time. */
public record PausedApi(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).api.pause(true);
  }

  @Override
  public void heal(World world) {
    world.node(node).api.pause(false);
  }
}
