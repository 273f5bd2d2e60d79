package org.quorate.clusterfs;

import java.util.Set;

/**
 * What the open epoch proves about the nodes outside it (docs/internals/design/0010-leases.md).
 *
 * @param formingMs the time from the last change of the group until the epoch opened, or 0 if this
 *     node lacked quorum meanwhile. No other node's later request has been acknowledged
 * @param device a quorum device is configured
 * @param guarded this node never continues on the device's vote after another partition did
 * @param nodes the IDs of the nodes in it; empty while none is open
 * @param hungDisks the IDs of the nodes whose disk hangs, or has just hung
 * @param strong it is open, and does not rely on lowered expected votes
 */
public record Continuity(
    long formingMs,
    boolean device,
    boolean guarded,
    Set<Integer> nodes,
    Set<Integer> hungDisks,
    boolean strong) {
  public static final Continuity NONE = new Continuity(0, false, false, Set.of(), Set.of(), false);
}
