package org.quorate.simulator.ha.fault;

import org.quorate.simulator.ha.world.World;

/** A fault that is injected and later healed; its text describes it. */
public interface Fault {
  void strike(World world);

  void heal(World world);
}
