package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.World;

/** No transaction of a node's database ends. */
public record HungDisk(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    RealCluster.of(world).host(node).disk().setHung(true);
  }

  @Override
  public void heal(World world) {
    RealCluster.of(world).host(node).disk().setHung(false);
  }
}
