package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/**
 * The database is copied, and when the fault ends an operator restores that copy and starts the
 * host. The host has lost what it stored and promised since.
 */
public record OldDatabase(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.host(host).backUp();
  }

  @Override
  public void heal(World world) {
    world.host(host).restore();
  }
}
