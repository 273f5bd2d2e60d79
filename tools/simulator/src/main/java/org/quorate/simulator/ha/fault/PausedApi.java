package org.quorate.simulator.ha.fault;

import static java.util.stream.Collectors.toSet;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/** The API daemon, which starts, stops and migrates guests, gets no CPU time. */
public record PausedApi(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    SimNode host = world.node(node);
    host.api.pause(world.services().keySet().stream().filter(host::hasJob).collect(toSet()));
  }

  @Override
  public void heal(World world) {
    world.node(node).api.resume();
  }
}
