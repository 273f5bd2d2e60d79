package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/** The results of a node's jobs are lost, duplicated or delayed. */
public record DisturbedResults(NodeName node, SimNode.Results results) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).setResults(results);
  }

  @Override
  public void heal(World world) {
    world.node(node).setResults(SimNode.Results.COME);
  }
}
