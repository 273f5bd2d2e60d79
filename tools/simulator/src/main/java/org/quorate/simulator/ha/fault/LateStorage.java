package org.quorate.simulator.ha.fault;

import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/** After a power failure the nodes boot immediately, but their storage becomes available later. */
public record LateStorage() implements Fault {
  @Override
  public void strike(World world) {
    for (SimNode node : world.nodes()) {
      node.powerOff();
      node.loseStorage();
      node.powerOn();
    }
  }

  @Override
  public void heal(World world) {
    world.nodes().forEach(SimNode::regainStorage);
  }
}
