package org.quorate.simulator.ha.fault;

import java.util.List;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** The storage of these nodes fills up: their guests fail, and none starts there. */
public record FullStorage(List<NodeName> nodes) implements Fault {
  @Override
  public void strike(World world) {
    nodes.forEach(node -> world.node(node).fillStorage(true));
  }

  @Override
  public void heal(World world) {
    nodes.forEach(node -> world.node(node).fillStorage(false));
  }
}
