package org.quorate.clusterfs.client.pmxcfs;

import java.util.OptionalLong;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * Keeps nodes from acting that have quorum by a quorum device's vote alone and may have missed what
 * others did meanwhile: the device keeps no files, and sides with whoever comes back. Those may act
 *
 * <ul>
 *   <li>whose own votes are a majority: one of them saw whatever was done;
 *   <li>who have everybody with them who acted last, by the files;
 *   <li>who acted until a moment ago, and are in the files as such. Where nobody is, as before a
 *       quorum device was added, everybody who comes back waits for all others.
 * </ul>
 *
 * Time is an argument; for one thread.
 */
final class StaleQuorumGuard {
  /**
   * A node without quorum for so long is reset by its watchdog, and its guests start elsewhere only
   * later than that, or when it is proven off.
   */
  static final long GAP_MAX_MS = 60_000;

  /**
   * When this node last acted without the files saying that others did; set by each such decision.
   */
  private OptionalLong actedMs = OptionalLong.empty();

  /**
   * Decides anew; call it on every change of membership, and at short intervals while there is
   * quorum.
   *
   * @param self this node
   * @param present the members of a membership with quorum
   * @return whom this node waits for; empty when it may act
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
