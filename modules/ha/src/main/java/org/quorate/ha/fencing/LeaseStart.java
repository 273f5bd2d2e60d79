package org.quorate.ha.fencing;

import java.util.OptionalLong;
import org.quorate.fencing.ledger.LedgerInput;

/**
 * From when the leases of lost nodes are counted in a cluster with a quorum device.
 *
 * <p>There, quorum proves nothing: another partition may still hold the device's vote. An open
 * epoch does, because only one partition can continue the previous one. It proves that the other
 * nodes refreshed no lock after its members were known, which is before the device voted
 * (docs/internals/design/0010-leases.md, "With a QDevice").
 *
 * @param epoch the open epoch's number; 0 without one
 * @param seenMs when it was first seen, on this node's monotonic clock
 * @param fromMs every refresh of a node outside the epoch began before this time
 */
public record LeaseStart(long epoch, long seenMs, long fromMs) {
  public static final LeaseStart NONE = new LeaseStart(0, 0, 0);

  /**
   * Handles a view of the cluster.
   *
   * @param open the number of the open epoch; 0 without one
   * @param formingMs how long before it opened its members were known
   */
  public LeaseStart seeing(long open, long formingMs, long nowMs) {
    return open == epoch ? this : new LeaseStart(open, nowMs, nowMs - formingMs);
  }

  /**
   * The input for the ledger of a node outside the epoch. It withdraws the promise while no epoch
   * is open, and until the promise was read from this epoch's tree.
   *
   * @param victimEndMs the node's published promise
   * @param readAtMs when reading it began
   */
  public LedgerInput.Promise promise(OptionalLong victimEndMs, long readAtMs) {
    return epoch != 0 && readAtMs >= seenMs
        ? new LedgerInput.Promise(victimEndMs, OptionalLong.of(fromMs))
        : new LedgerInput.Promise(OptionalLong.empty());
  }
}
