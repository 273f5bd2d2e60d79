package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** A fault that is injected and later healed; its text describes it. */
public interface Fault {
  void strike(World world);

  void heal(World world);
}
