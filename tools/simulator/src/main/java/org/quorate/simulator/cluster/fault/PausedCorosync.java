package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.World;

/** Corosync gets no CPU time, so the other nodes and the witness drop it. */
public record PausedCorosync(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    RealCluster.of(world).hosts.totem.freeze(world.node(node).id);
    world.cluster.cutFromWitness(node);
  }

  @Override
  public void heal(World world) {
    world.cluster.joinWitness(node);
    RealCluster.of(world).hosts.totem.thaw(world.node(node).id);
  }
}
