package org.quorate.simulator.clusterfs.invariant;

import java.util.Optional;
import org.quorate.clusterfs.Input;
import org.quorate.simulator.clusterfs.workload.Workload;
import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Request;
import org.quorate.simulator.clusterfs.world.World;

/** A property that must hold in one run; each method is a hook at which it is checked. */
public abstract class Invariant {
  private long checks;
  private Optional<String> violation = Optional.empty();

  public final String name() {
    return getClass().getSimpleName();
  }

  /** How often the invariant was exercised. */
  public final long checks() {
    return checks;
  }

  /** The first violation. */
  public final Optional<String> violation() {
    return violation;
  }

  /** Whether it holds even if an operator lowered the expected votes. */
  public boolean holdsWithLoweredVotes() {
    return true;
  }

  /** Whether it holds even if a host lost its promises while others had faults. */
  public boolean holdsWithOldDatabases() {
    return true;
  }

  final void check(boolean holds, java.util.function.Supplier<String> wrong) {
    checks++;
    if (!holds && violation.isEmpty()) {
      violation = Optional.of(wrong.get());
    }
  }

  /** A step changed a process's tree. */
  public void changed(World world, Engine process, Input cause) {}

  /** A request was answered. */
  public void answered(
      World world, Workload workload, Engine process, Request request, Request.Answer answer) {}

  /** Called periodically. */
  public void passing(World world) {}

  /** All faults were healed and the cluster has converged. */
  public void settled(World world, Workload workload) {}
}
