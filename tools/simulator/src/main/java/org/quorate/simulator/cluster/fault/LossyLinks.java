package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.World;

/** The node's Corosync links lose a percentage of their packets. */
public record LossyLinks(NodeName node, int percent) implements NodeFault {
  @Override
  public void strike(World world) {
    RealCluster.of(world).hosts.totem.losePackets(world.node(node).id, percent);
  }

  @Override
  public void heal(World world) {
    RealCluster.of(world).hosts.totem.stopLosingPackets(world.node(node).id);
  }
}
