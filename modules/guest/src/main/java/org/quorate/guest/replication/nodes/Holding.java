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
public record Holding(int job, Replica replica, List<CopiedDisk> disks, List<CopiedDisk> arriving) {
  public static final Holding NONE = new Holding(0, Replica.NONE, List.of(), List.of());

  public Holding {
    disks = List.copyOf(disks);
    arriving = List.copyOf(arriving);
  }

  /** The same after a step. */
  public Holding with(Replica next) {
    boolean nothing = next.phase() == Replica.Phase.NOTHING;
    return new Holding(job, next, disks, nothing ? List.of() : arriving);
  }
}
