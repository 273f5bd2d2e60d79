package org.quorate.ha.fencing;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.LockName;

/**
 * The known state of a missing node.
 *
 * @param locks the manager lock and its own agent lock, if it holds them, each with its current
 *     digest, which changes with every refresh
 * @param unguarded its last status says {@link org.quorate.ha.status.LrmStatus#unguarded}
 * @param provenHere the scope of the proof in this node's own ledger, for this absence
 * @param ledgerRead whether the shared ledger was read since the loss
 * @param shared the proof in the shared ledger
 */
public record Loss(
    Map<LockName, String> locks,
    boolean unguarded,
    Optional<ProofScope> provenHere,
    boolean ledgerRead,
    Optional<PastProof> shared) {
  /** Replaces the digest of an unreadable lock; it matches no earlier digest. */
  public static final String UNKNOWN_DIGEST = "";

  static final Loss UNKNOWN = new Loss(Map.of(), false, Optional.empty(), false, Optional.empty());

  /**
   * A proof that may be about an earlier absence.
   *
   * @param locks digests of the locks that the node held then
   * @param atMs its time; used only to distinguish proofs
   */
  public record PastProof(ProofScope scope, Set<String> locks, long atMs) {
    public PastProof {
      locks = Set.copyOf(locks);
    }
  }

  public Loss {
    locks = Map.copyOf(locks);
  }

  /** Identifies the shared ledger's proof; empty if it has none. */
  OptionalLong proof() {
    return shared.isEmpty() ? OptionalLong.empty() : OptionalLong.of(shared.get().atMs());
  }

  /**
   * Whether the node's locks are unchanged since that proof. It refreshes them before it starts an
   * HA guest, so the proof still holds however often it has rejoined.
   */
  boolean isAsItWas(PastProof past) {
    return !locks.isEmpty()
        && !locks.containsValue(UNKNOWN_DIGEST)
        && past.locks().containsAll(locks.values());
  }
}
