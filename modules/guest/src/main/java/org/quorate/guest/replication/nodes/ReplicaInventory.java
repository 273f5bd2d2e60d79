package org.quorate.guest.replication.nodes;

import java.util.List;
import org.quorate.guest.replication.Replica;

/**
 * The state of a guest's replica on a node.
 *
 * @param job distinguishes the replicas of a guest
 * @param disks those of the complete recovery point
 * @param arriving those of the incoming recovery point
 */
public record ReplicaInventory(
    int job, Replica replica, List<ReplicaDisk> disks, List<ReplicaDisk> arriving) {
  public static final ReplicaInventory NONE =
      new ReplicaInventory(0, Replica.NONE, List.of(), List.of());

  public ReplicaInventory {
    disks = List.copyOf(disks);
    arriving = List.copyOf(arriving);
  }

  /** A copy with the state after a step. */
  public ReplicaInventory with(Replica next) {
    boolean nothing = next.phase() == Replica.Phase.NOTHING;
    return new ReplicaInventory(job, next, disks, nothing ? List.of() : arriving);
  }
}
