package org.quorate.simulator.ha.world;

import java.util.OptionalLong;
import org.quorate.fencing.lease.Lease;

/**
 * The lease terms that a daemon follows, as {@code ha.profile} chooses them.
 *
 * @param promiseMs published in {@code lrm_status}; if empty, the others wait for the 120 s lock
 *     timeout
 * @param guestsFirst its guests are stopped before its host is reset
 */
record Terms(Lease lease, OptionalLong promiseMs, boolean guestsFirst) {
  private static final long LEASE_MS = 12_000;
  private static final long WATCHDOG_MS = 10_000;
  private static final long TOKEN_MS = 1_000;

  /** A foreign daemon ignores leases; its multiplexer's 70 s count from the last feed. */
  private static final Lease FOREIGN = new Lease(10_000, 30_000, 40_000, 45_000, 71_000, 0);

  static final Terms COMPATIBLE = new Terms(FOREIGN, OptionalLong.empty(), false);

  /** In a cluster with foreign daemons. */
  static final Terms MIXED = new Terms(Lease.compatible(WATCHDOG_MS), OptionalLong.empty(), false);

  static final Terms FAST = fast(0);

  /** With a witness that withdraws its vote before it gives it to another partition. */
  static final Terms WITH_WITNESS = fast(QuorumDevice.SILENCE_MAX_MS);

  /**
   * On a host that runs Proxmox VE.
   *
   * @param managersOurs no foreign manager takes part
   */
  static Terms beside(boolean witness, boolean managersOurs) {
    Lease lease = Lease.behindMultiplexer(witness ? QuorumDevice.SILENCE_MAX_MS : 0);
    return new Terms(lease, OptionalLong.empty(), managersOurs);
  }

  private static Terms fast(long witnessMs) {
    Lease lease = Lease.fast(LEASE_MS, WATCHDOG_MS, TOKEN_MS, true).outlasting(witnessMs);
    return new Terms(lease, OptionalLong.of(lease.victimEndMs()), true);
  }
}
