package org.quorate.simulator.ha.fault;

import org.quorate.simulator.ha.world.World;

/** Something that goes wrong and later is put right; its text tells what. */
public interface Fault {
  void strike(World world);

  void heal(World world);
}
