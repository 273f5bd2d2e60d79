package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.World;

/** quorate-clusterfs is paused again and again while Corosync runs. */
public record StallingFileSystem(NodeName node, int stallMs, int awakeMs) implements NodeFault {
  @Override
  public void strike(World world) {
    RealCluster.of(world).host(node).stallRepeatedly(stallMs, awakeMs);
  }

  @Override
  public void heal(World world) {
    RealCluster.of(world).host(node).stopStalling();
  }
}
