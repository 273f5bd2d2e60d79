package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * The HA daemon gets no CPU time for a while.
 *
 * @param steps that it takes before the pause
 */
public record PausedProcess(NodeName node, int steps, long ms) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).pauseDaemonAfter(steps, ms);
  }

  @Override
  public void heal(World world) {
    world.node(node).resumeDaemon();
  }
}
