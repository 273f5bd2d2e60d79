package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** Every migration to a node fails. */
public record FailingMigrations(NodeName node) implements Fault {
  @Override
  public void strike(World world) {
    world.node(node).refuseMigrations(true);
  }

  @Override
  public void heal(World world) {
    world.node(node).refuseMigrations(false);
  }
}
