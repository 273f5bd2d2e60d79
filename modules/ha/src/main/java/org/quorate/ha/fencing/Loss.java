package org.quorate.ha.fencing;

import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.LockName;

/**
 * What is known of a node that is missing.
 *
 * @param locks the manager lock and its own agent lock, as far as it holds them, each with the
 *     digest of its present state: every touch by the node changes it
 * @param unguarded its last status says {@link org.quorate.ha.status.LrmStatus#unguarded}
 * @param provenHere this node's own ledger proves it off for this absence
 * @param ledgerRead whether the ledger that all nodes share was read since the loss
 * @param provenWith digests of the locks that it held when it was proven off, by that ledger; null
 *     = nobody proved it
 * @param provenAtMs that proof's wall clock; it only tells one proof from another
 */
public record Loss(
    Map<LockName, String> locks,
    boolean unguarded,
    boolean provenHere,
    boolean ledgerRead,
    @Nullable Set<String> provenWith,
    long provenAtMs) {
  /** In place of a digest when a lock cannot be read: nobody has seen it so before. */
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

  /** Whether it is proven off, by whomever, and did nothing since. */
  boolean isProven(@Nullable Set<String> byThisNodeBefore) {
    return provenHere || isAsItWas(byThisNodeBefore) || isAsItWas(provenWith);
  }

  /**
   * Whether the node has not touched its locks since it was proven off with these: it would do so
   * before it starts anything, so what was proven then still holds, however often it joined.
   */
  private boolean isAsItWas(@Nullable Set<String> digests) {
    return digests != null
        && !locks.isEmpty()
        && !locks.containsValue(UNKNOWN_DIGEST)
        && digests.containsAll(locks.values());
  }
}
