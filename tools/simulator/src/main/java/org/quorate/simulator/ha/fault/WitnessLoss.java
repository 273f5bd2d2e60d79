package org.quorate.simulator.ha.fault;

import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * These nodes lose their connection to the witness (QDevice); all nodes do if the witness itself
 * fails.
 */
public record WitnessLoss(Set<NodeName> by) implements Fault {
  public WitnessLoss {
    by = Set.copyOf(by);
  }

  @Override
  public void strike(World world) {
    new TreeSet<>(by).forEach(world.cluster::cutFromWitness);
  }

  @Override
  public void heal(World world) {
    new TreeSet<>(by).forEach(world.cluster::joinWitness);
  }

  @Override
  public String toString() {
    return "WitnessLoss[by=" + new TreeSet<>(by) + "]";
  }
}
