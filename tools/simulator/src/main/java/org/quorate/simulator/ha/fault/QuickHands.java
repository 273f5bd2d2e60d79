package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** Whenever a host is powered off by its BMC, it is powered on again soon after. */
public record QuickHands(NodeName node, long afterMs) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).bmc.switchOnAfter(afterMs);
  }

  @Override
  public void heal(World world) {
    world.node(node).bmc.switchOnAfter(-1);
  }
}
