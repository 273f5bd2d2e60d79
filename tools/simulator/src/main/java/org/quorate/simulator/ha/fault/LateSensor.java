package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** The storage sensor of this node returns what it has measured this long ago. */
public record LateSensor(NodeName node, long lateMs) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).facilities.delaySensor(lateMs);
  }

  @Override
  public void heal(World world) {
    world.node(node).facilities.delaySensor(0);
  }
}
