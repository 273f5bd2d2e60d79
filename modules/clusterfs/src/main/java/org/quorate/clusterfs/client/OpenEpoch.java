package org.quorate.clusterfs.client;

import java.util.Set;

/**
 * The epoch in which this node's changes are acknowledged, and what it proves about the nodes
 * outside it.
 *
 * @param number 0 while none is open, and from a daemon that does not report it
 * @param formingMs how long before it opened its members were known. No other node's later request
 *     has been acknowledged
 * @param device a quorum device is configured
 * @param guarded this node never continues on the device's vote after another partition did
 * @param nodes the IDs of the nodes in it; empty if that is unknown
 * @param hungDisks the IDs of the nodes whose disk hangs, or has just hung
 */
public record OpenEpoch(
    long number,
    long formingMs,
    boolean device,
    boolean guarded,
    Set<Integer> nodes,
    Set<Integer> hungDisks) {
  public static final OpenEpoch NONE = new OpenEpoch(0, 0, false, false, Set.of(), Set.of());

  public OpenEpoch {
    nodes = Set.copyOf(nodes);
    hungDisks = Set.copyOf(hungDisks);
  }

  /** Whether the node is known to store none of this epoch's changes. */
  boolean omits(int nodeid) {
    return !nodes.isEmpty() && !nodes.contains(nodeid);
  }
}
