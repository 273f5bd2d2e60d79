package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.World;

/** Not a fault: an administrator reloads a node's network, which takes its uplinks down. */
public record ReloadedNetwork(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    Facilities facilities = world.node(node).facilities;
    facilities.reloads.set(this, true);
    Facilities.BRIDGES.forEach(bridge -> facilities.uplink(bridge).set(this, true));
  }

  @Override
  public void heal(World world) {
    Facilities facilities = world.node(node).facilities;
    facilities.reloads.set(this, false);
    Facilities.BRIDGES.forEach(bridge -> facilities.uplink(bridge).set(this, false));
  }
}
