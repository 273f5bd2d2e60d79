package org.quorate.simulator.ha.fault;

import java.util.List;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Outages;
import org.quorate.simulator.ha.world.World;

/** These nodes lose an uplink at once, and get it back one after the other. */
public record SwitchRestart(List<NodeName> nodes, String bridge, long staggerMs) implements Fault {
  @Override
  public void strike(World world) {
    nodes.forEach(node -> world.node(node).facilities.uplink(bridge).set(this, true));
  }

  @Override
  public void heal(World world) {
    for (int i = 0; i < nodes.size(); i++) {
      Outages uplink = world.node(nodes.get(i)).facilities.uplink(bridge);
      world.schedule.after(i * staggerMs, () -> uplink.set(this, false));
    }
  }
}
