package org.quorate.simulator.ha.fault;

import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** These nodes lose their way to the witness: all of them, when it is lost itself. */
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
