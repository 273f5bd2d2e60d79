package org.quorate.simulator.ha.fault;

import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** Not a fault: a graceful daemon restart, node reboot or node shutdown. */
public record OrderlyEnd(NodeName node, ShutdownRequest request) implements NodeFault {
  @Override
  public void strike(World world) {
    world.node(node).shutDown(request);
  }

  @Override
  public void heal(World world) {
    world.node(node).powerOn();
  }
}
