package org.quorate.fencing.ledger;

import java.util.List;

/** The state of a ledger; {@link LedgerMachine} has the transitions. */
public sealed interface Phase {

  /** The node is a member. */
  record Present() implements Phase {}

  /** This node has no quorum and decides nothing. */
  record Suspended() implements Phase {}

  /** Missing since {@code sinceMs} (monotonic), not yet for the settle time. */
  record Settling(long sinceMs) implements Phase {}

  /**
   * The node is lost, but this node is not on duty, no proof is needed, or there is no device.
   * Lease expiry or an operator may prove it off.
   */
  record Waiting() implements Phase {}

  /**
   * Lost; devices are being switched off and read back.
   *
   * @param level the last priority that was started, as an index among the distinct ones
   * @param cycles how often all priorities have failed
   * @param runs one per device of this level and of the earlier ones
   * @param progressMs when this level was started, or a device last said "off"
   */
  record Fencing(int level, int cycles, List<DeviceRun> runs, long progressMs) implements Phase {
    public Fencing {
      runs = List.copyOf(runs);
    }

    Fencing with(List<DeviceRun> changed) {
      return changed.equals(runs) ? this : new Fencing(level, cycles, changed, progressMs);
    }

    int priority() {
      return runs.getLast().device().priority();
    }

    /**
     * When the next priority starts in parallel with the current ones, or {@link Long#MAX_VALUE}.
     */
    long fallbackAtMs(List<FenceDevice> devices, FencePolicy policy) {
      return FenceDevice.next(devices, priority())
          .map(next -> progressMs + policy.fallbackMs(next))
          .orElse(Long.MAX_VALUE);
    }
  }

  /** The node's locks may be broken, and the guests within the scope recovered. */
  record ProvenOff(Proof proof, ProofScope scope, Timestamp at) implements Phase {}
}
