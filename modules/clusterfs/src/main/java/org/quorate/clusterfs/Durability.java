package org.quorate.clusterfs;

import java.util.SortedSet;
import java.util.TreeSet;

/**
 * This node's current durability guarantee: whether a change is accepted, and on which disks it is
 * when acknowledged.
 *
 * @param writable changes are accepted now, or as soon as the members have synchronized
 * @param majority an acknowledged change is on the disks of a majority
 * @param epoch the number of the open epoch, 0 if there is none
 * @param foreign node ids of members without epoch support; with any of them this node acknowledges
 *     as pmxcfs does
 * @param because why changes are refused or the guarantee is weaker, one sentence with the remedy;
 *     otherwise empty
 */
public record Durability(
    boolean writable, boolean majority, long epoch, SortedSet<Integer> foreign, String because) {
  public Durability {
    foreign = new TreeSet<>(foreign);
  }

  /** For a standalone node: an acknowledged change is on its disk. */
  public static final Durability STANDALONE = new Durability(true, true, 0, new TreeSet<>(), "");

  /** For a node that has left the others until its disk completes a write. */
  public static final Durability DISK_HANGS =
      new Durability(
          false,
          false,
          0,
          new TreeSet<>(),
          "the disk of /var/lib/pve-cluster has not completed a write for several seconds: check that disk"
              + " and its load; the node rejoins within a minute after it responds");

  /** For a node that stays out because its daemon has stalled several times in a row. */
  public static final Durability KEEPS_STALLING =
      new Durability(
          false,
          false,
          0,
          new TreeSet<>(),
          "quorate-clusterfs on this node stalls repeatedly, and the other nodes continue without"
              + " it: check this node's CPU load, memory and disk; it rejoins after at most 10 s"
              + " without a stall");

  /** For a node that failed to write a change to its disk. */
  public static Durability unwritable(String reason) {
    return new Durability(
        false,
        false,
        0,
        new TreeSet<>(),
        "this node could not store a change ("
            + reason
            + "): free up space on its disk, or repair the disk; the node then recovers automatically");
  }
}
