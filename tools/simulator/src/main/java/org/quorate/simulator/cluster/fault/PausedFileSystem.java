package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.World;

/** quorate-clusterfs gets no CPU time while Corosync runs. */
public record PausedFileSystem(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    RealCluster.of(world).host(node).pauseProcess(true);
  }

  @Override
  public void heal(World world) {
    RealCluster.of(world).host(node).pauseProcess(false);
  }
}
