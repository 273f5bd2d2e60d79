package org.quorate.clusterfs.client;

import java.util.List;

/**
 * This node's current durability guarantee for a configuration change.
 *
 * @param writable changes are accepted
 * @param majority an acknowledged change is on the disks of a majority
 * @param epoch number of the open epoch, 0 without one
 * @param foreign node ids of members that run pmxcfs
 * @param because why the guarantee is weaker, one sentence with the remedy; otherwise empty
 */
public record Durability(
    boolean writable, boolean majority, long epoch, List<Integer> foreign, String because) {
  public Durability {
    foreign = List.copyOf(foreign);
  }
}
