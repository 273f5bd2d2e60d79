package org.quorate.fencing.ledger;

import java.util.OptionalLong;
import org.quorate.fencing.lease.Lease;

/**
 * A node's continuous absence from this node's quorate memberships.
 *
 * @param sinceMs monotonic; when the node was found missing
 * @param leaseFromMs monotonic; the node's last successful lock refresh began before this
 * @param victimEndMs how long the node may act after the start of that refresh, according to its
 *     own promise; empty = it published no valid promise
 */
public record Absence(long sinceMs, long leaseFromMs, OptionalLong victimEndMs) {
  Absence promised(LedgerInput.Promise promise) {
    return new Absence(sinceMs, promise.fromMs().orElse(sinceMs), promise.victimEndMs());
  }

  /**
   * Monotonic milliseconds at which the node is past its lease's end, or {@link Long#MAX_VALUE}.
   */
  long leaseEndsAtMs() {
    return victimEndMs.isEmpty()
        ? Long.MAX_VALUE
        : leaseFromMs + Lease.deadlineMs(victimEndMs.getAsLong());
  }
}
