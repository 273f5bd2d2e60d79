package org.quorate.simulator.ha.fault;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/** A network partition: these nodes reach each other and the witness, but no other node. */
public record Partition(Set<NodeName> apart) implements Fault {
  public Partition {
    apart = Set.copyOf(apart);
  }

  @Override
  public void strike(World world) {
    each(world, world.cluster::cut);
  }

  @Override
  public void heal(World world) {
    each(world, world.cluster::join);
  }

  private void each(World world, BiConsumer<NodeName, NodeName> what) {
    for (SimNode a : world.nodes()) {
      for (SimNode b : world.nodes()) {
        if (apart.contains(a.name) != apart.contains(b.name)) {
          what.accept(a.name, b.name);
        }
      }
    }
  }

  @Override
  public String toString() {
    return "Partition[apart=" + new TreeSet<>(apart) + "]";
  }
}
