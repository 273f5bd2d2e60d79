package org.quorate.simulator.cluster.invariant;

import java.util.List;
import org.quorate.simulator.clusterfs.invariant.PrefixAgreement;
import org.quorate.simulator.clusterfs.invariant.ReadOnlyWithoutQuorum;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.world.World;

/** The invariants of the cluster file system that need no workload of their own. */
public final class FileSystemHolds extends Invariant {
  /** To be told each change of a tree. */
  public final List<org.quorate.simulator.clusterfs.invariant.Invariant> parts =
      List.of(new PrefixAgreement(), new ReadOnlyWithoutQuorum());

  /** The parts' checks so far. */
  private long seen;

  @Override
  public void after(World world) {
    long checks = 0;
    for (var part : parts) {
      checks += part.checks();
    }
    if (checks != seen) {
      seen = checks;
      parts.forEach(part ->
          check(
              part.violation().isEmpty(),
              () -> part.name() + ": " + part.violation().orElseThrow()));
    }
  }
}
