package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.World;

/** A node's disk reports that it is about to fail. */
public record FailingHardware(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).facilities.of(Facilities.HARDWARE).set(this, true);
  }

  @Override
  public void heal(World world) {
    world.node(node).facilities.of(Facilities.HARDWARE).set(this, false);
  }
}
