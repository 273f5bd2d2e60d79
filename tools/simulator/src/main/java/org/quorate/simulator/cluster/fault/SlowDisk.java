package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.World;

/** Each transaction of a node's database takes up to this much longer. */
public record SlowDisk(NodeName node, int upToMs) implements NodeFault {
  @Override
  public void strike(World world) {
    RealCluster.of(world).host(node).disk().setSlow(upToMs);
  }

  @Override
  public void heal(World world) {
    RealCluster.of(world).host(node).disk().setSlow(0);
  }
}
