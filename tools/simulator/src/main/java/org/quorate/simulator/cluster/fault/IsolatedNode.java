package org.quorate.simulator.cluster.fault;

import java.util.Set;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.world.World;

/** A node reaches neither the other nodes nor the witness. */
public record IsolatedNode(NodeName node) implements NodeFault {
  @Override
  public void strike(World world) {
    world.cluster.cutFromWitness(node);
    new Partition(Set.of(node)).strike(world);
  }

  @Override
  public void heal(World world) {
    new Partition(Set.of(node)).heal(world);
    world.cluster.joinWitness(node);
  }
}
