package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.World;

/** A node's processes wait for memory. */
public record LastingPressure(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).facilities.of(Facilities.PRESSURE).set(this, true);
  }

  @Override
  public void heal(World world) {
    world.node(node).facilities.of(Facilities.PRESSURE).set(this, false);
  }
}
