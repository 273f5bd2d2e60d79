package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Bmc;
import org.quorate.simulator.ha.world.World;

/**
 * A BMC reports off without acting, also when read back. Until its next check it inevitably breaks
 * the guarantees about guests, so runs with it do not check those.
 */
public record LyingBmc(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).bmc.setMood(Bmc.Mood.LYING);
  }

  @Override
  public void heal(World world) {
    world.node(node).bmc.setMood(Bmc.Mood.WELL);
  }
}
