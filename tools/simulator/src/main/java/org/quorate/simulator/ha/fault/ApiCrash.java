package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** The API daemon crashes, and the jobs that it was preparing fail. */
public record ApiCrash(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).api.crash();
  }

  @Override
  public void heal(World world) {
    // the supervisor restarts it
  }
}
