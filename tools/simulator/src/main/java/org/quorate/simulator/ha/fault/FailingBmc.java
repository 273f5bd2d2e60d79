package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Bmc;
import org.quorate.simulator.ha.world.World;

/** A BMC answers every command with a failure. */
public record FailingBmc(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).bmc.setMood(Bmc.Mood.FAILING);
  }

  @Override
  public void heal(World world) {
    world.node(node).bmc.setMood(Bmc.Mood.WELL);
  }
}
