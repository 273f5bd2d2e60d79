package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** A node's wall clock is stepped, and later corrected. */
public record ClockStep(NodeName node, long ms) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).clock.stepWall(ms);
  }

  @Override
  public void heal(World world) {
    world.node(node).clock.stepWall(-ms);
  }
}
