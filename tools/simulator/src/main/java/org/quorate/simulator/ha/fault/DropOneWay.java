package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** One direction of a link between two nodes drops all packets. */
public record DropOneWay(NodeName from, NodeName to) implements Fault {
  @Override
  public void strike(World world) {
    world.cluster.cut(from, to);
  }

  @Override
  public void heal(World world) {
    world.cluster.join(from, to);
  }
}
