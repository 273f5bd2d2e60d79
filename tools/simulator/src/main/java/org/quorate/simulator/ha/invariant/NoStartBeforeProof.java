package org.quorate.simulator.ha.invariant;

import org.quorate.simulator.ha.world.World;

/**
 * When a guest fails over to another node, its old instance has ended. This is stricter than single
 * ownership, because it checks the decision, before anything is started.
 */
public final class NoStartBeforeProof extends Invariant {
  @Override
  public void recovered(World.Recovery recovery) {
    check(
        recovery.writers().isEmpty(),
        () -> "recovered while an instance could still write: " + recovery);
  }

  @Override
  public boolean holdsWithALyingDevice() {
    return false;
  }
}
