package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.World;

/** Every transaction of a node's database fails. */
public record FailedDisk(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    RealCluster.of(world).host(node).disk().setFailing(true);
  }

  @Override
  public void heal(World world) {
    RealCluster.of(world).host(node).disk().setFailing(false);
  }
}
