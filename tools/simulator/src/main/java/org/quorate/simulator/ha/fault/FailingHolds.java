package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.HeldGuests;
import org.quorate.simulator.ha.world.World;

/** A step of a hold fails on this node, which leaves the kill and the reset. */
public record FailingHolds(NodeName node, HeldGuests.Step step) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).held.fail(step);
  }

  @Override
  public void heal(World world) {
    world.node(node).held.fail(null);
  }
}
