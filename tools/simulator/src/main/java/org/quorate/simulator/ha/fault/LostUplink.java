package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** A node's bridge loses its uplink; Corosync has links of its own. */
public record LostUplink(NodeName node, String bridge) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).facilities.uplink(bridge).set(this, true);
  }

  @Override
  public void heal(World world) {
    world.node(node).facilities.uplink(bridge).set(this, false);
  }
}
