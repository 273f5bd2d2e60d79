package org.quorate.fencing.ledger;

import java.util.Set;
import org.quorate.model.ServiceId;

/**
 * The guests of a lost node that a proof applies to. Any other guest may still run and write there
 * (docs/internals/design/0004-recovery-by-evidence.md).
 */
public sealed interface ProofScope {
  ProofScope HOST = new WholeHost();
  ProofScope LEASE = new LeasedGuests();

  /** The host has no power, so nothing runs on it. */
  record WholeHost() implements ProofScope {}

  /** The guests that the node is known to have had under its lease. */
  record LeasedGuests() implements ProofScope {}

  /**
   * The guests whose disks are all on the storages that have fenced the node, if the node knows
   * them: it stops only those before the storages readmit it.
   */
  record FencedDisks(Set<ServiceId> guests) implements ProofScope {
    public FencedDisks {
      guests = Set.copyOf(guests);
    }
  }

  /** What the cluster knows about the relation of a guest to its lost node. */
  enum Guard {
    /** The node may never have learned that the guest is under HA. */
    NONE,
    /** The node knows the guest, but nothing stops it there, as while HA is disarmed. */
    KNOWN,
    /** The guest cannot write on that node after the end of its lease. */
    LEASED
  }

  /** Whether this guest can no longer write on the node. */
  default boolean covers(ServiceId guest, Guard guard) {
    return switch (this) {
      case WholeHost _ -> true;
      case LeasedGuests _ -> guard == Guard.LEASED;
      case FencedDisks(Set<ServiceId> guests) -> guard != Guard.NONE && guests.contains(guest);
    };
  }

  /** Whether it covers every guest that the other does, and more. */
  default boolean isWiderThan(ProofScope other) {
    return this instanceof WholeHost && !(other instanceof WholeHost);
  }

  static ProofScope wider(ProofScope one, ProofScope other) {
    return other.isWiderThan(one) ? other : one;
  }
}
