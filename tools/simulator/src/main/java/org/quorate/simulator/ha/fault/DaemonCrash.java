package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * The HA daemon crashes in mid-operation, and its supervisor restarts it.
 *
 * @param steps before the crash; a step is one file access, one answer or one executed command
 */
public record DaemonCrash(NodeName node, int steps) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).crashDaemonAfter(steps);
  }

  @Override
  public void heal(World world) {
    // the supervisor restarts it
  }
}
