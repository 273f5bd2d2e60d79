package org.quorate.ha.fencing;

import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.LockName;

/**
 * The known state of a missing node.
 *
 * @param locks the manager lock and its own agent lock, if it holds them, each with its current
 *     digest, which changes with every refresh
 * @param unguarded its last status says {@link org.quorate.ha.status.LrmStatus#unguarded}
 * @param provenHere this node's own ledger proves it off for this absence
 * @param ledgerRead whether the shared ledger was read since the loss
 * @param provenWith digests of the locks that it held when it was proven off, from the shared
 *     ledger; null = not proven
 * @param provenAtMs that proof's wall clock time; used only to distinguish proofs
 */
public record Loss(
    Map<LockName, String> locks,
    boolean unguarded,
    boolean provenHere,
    boolean ledgerRead,
    @Nullable Set<String> provenWith,
    long provenAtMs) {
  /** Replaces the digest of an unreadable lock; it matches no earlier digest. */
  public static final String UNKNOWN_DIGEST = "";

  static final Loss UNKNOWN = new Loss(Map.of(), false, false, false, null);

  public Loss {
    locks = Map.copyOf(locks);
    provenWith = provenWith == null ? null : Set.copyOf(provenWith);
  }

  /** For a proof that is never repeated. */
  public Loss(
      Map<LockName, String> locks,
      boolean unguarded,
      boolean provenHere,
      boolean ledgerRead,
      @Nullable Set<String> provenWith) {
    this(locks, unguarded, provenHere, ledgerRead, provenWith, 0);
  }

  /** Identifies the shared ledger's proof; empty if it has none. */
  OptionalLong proof() {
    return provenWith == null ? OptionalLong.empty() : OptionalLong.of(provenAtMs);
  }

  /** Whether any node has proven it off and it has been inactive since. */
  boolean isProven(@Nullable Set<String> byThisNodeBefore) {
    return provenHere || isAsItWas(byThisNodeBefore) || isAsItWas(provenWith);
  }

  /**
   * Whether the node's locks are unchanged since it was proven off with these digests. It refreshes
   * them before it starts anything, so the proof still holds however often it has rejoined.
   */
  private boolean isAsItWas(@Nullable Set<String> digests) {
    return digests != null
        && !locks.isEmpty()
        && !locks.containsValue(UNKNOWN_DIGEST)
        && digests.containsAll(locks.values());
  }
}
