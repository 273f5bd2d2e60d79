package org.quorate.simulator.ha.fault;

import org.quorate.ha.status.Disarm;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * Not a fault: an administrator disarms the HA manager, so that services are frozen or ignored, and
 * then arms it.
 */
public record Disarmed(NodeName by, Disarm.Mode mode) implements Fault {
  @Override
  public void strike(World world) {
    world.command(by, "disarm-ha " + mode.text());
  }

  @Override
  public void heal(World world) {
    world.command(by, "arm-ha");
  }
}
