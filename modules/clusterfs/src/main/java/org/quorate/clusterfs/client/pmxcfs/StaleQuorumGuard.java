package org.quorate.clusterfs.client.pmxcfs;

import java.util.OptionalLong;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * Keeps nodes from acting that have quorum only by a quorum device's vote and may have missed other
 * nodes' changes: the device stores no files, and votes for any node that returns. Nodes may act
 * if:
 *
 * <ul>
 *   <li>their own votes are a majority, so one of them has seen every change;
 *   <li>they include all nodes that the files record as last active;
 *   <li>they were active until just now, and the files record that. If none is recorded, as before
 *       a quorum device was added, every returning node waits for all others.
 * </ul>
 *
 * Time is an argument. Not thread-safe.
 */
final class StaleQuorumGuard {
  /**
   * A node without quorum for this long is reset by its watchdog. Its guests fail over only after
   * that, or when it is proven off.
   */
  static final long GAP_MAX_MS = 60_000;

  /**
   * When this node was last active while the files listed it, or no node, as active; set by each
   * such decision.
   */
  private OptionalLong actedMs = OptionalLong.empty();

  /**
   * Re-evaluates the decision; call on every membership change, and at short intervals while there
   * is quorum.
   *
   * @param self this node
   * @param present the members of a quorate membership
   * @return the nodes that this node waits for; empty if it may act
   */
  Set<NodeName> missing(LastActiveNodes last, NodeName self, Set<NodeName> present, long nowMs) {
    boolean counted = last.nodes().isEmpty() || last.nodes().contains(self);
    boolean uninterrupted =
        counted && actedMs.isPresent() && nowMs - actedMs.getAsLong() <= GAP_MAX_MS;
    Set<NodeName> missing = uninterrupted ? Set.of() : last.missing(present);
    if (missing.isEmpty() && counted) {
      actedMs = OptionalLong.of(nowMs);
    }
    return missing;
  }
}
