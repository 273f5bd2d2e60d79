package org.quorate.guest.replication.nodes;

import java.util.List;
import org.quorate.guest.replication.Replica;

/**
 * What a node has of a guest's replica.
 *
 * @param job tells the replicas of a guest apart
 * @param disks those of the whole moment
 * @param arriving those of the moment that is being copied there
 */
public record ReplicaInventory(
    int job, Replica replica, List<ReplicaDisk> disks, List<ReplicaDisk> arriving) {
  public static final ReplicaInventory NONE =
      new ReplicaInventory(0, Replica.NONE, List.of(), List.of());

  public ReplicaInventory {
    disks = List.copyOf(disks);
    arriving = List.copyOf(arriving);
  }

  /** The same after a step. */
  public ReplicaInventory with(Replica next) {
    boolean nothing = next.phase() == Replica.Phase.NOTHING;
    return new ReplicaInventory(job, next, disks, nothing ? List.of() : arriving);
  }
}
