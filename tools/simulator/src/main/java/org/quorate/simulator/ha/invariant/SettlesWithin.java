package org.quorate.simulator.ha.invariant;

import java.util.List;
import org.quorate.simulator.ha.world.World;

/**
 * After healing, the cluster converges in time: each guest runs once, nothing is in progress, no
 * node is fenced, and all commands are executed.
 */
public final class SettlesWithin extends Invariant {
  /** Nothing stops a guest that already runs twice by then. */
  @Override
  public boolean holdsWithALyingDevice() {
    return false;
  }

  @Override
  public void settled(World world, List<String> unsettled) {
    check(unsettled.isEmpty(), () -> "not settled: " + unsettled);
  }
}
