package org.quorate.ha.round;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.Loss;
import org.quorate.model.NodeName;

/**
 * Ties the absence of a node to the state of its locks. A node whose own Corosync is paused keeps
 * its last membership, and can miss that an absent node has returned and left again. Only the
 * refreshed lock shows that (docs/internals/design/0010-leases.md).
 *
 * @param seen for each absent node, the digests of its agent lock and its manager lock that were
 *     read during this absence
 * @param refreshed the nodes with a new digest in the last reading; their absence begins again
 */
public record AbsentLocks(Map<NodeName, Set<String>> seen, Set<NodeName> refreshed) {
  public static final AbsentLocks NONE = new AbsentLocks(Map.of(), Set.of());

  public AbsentLocks {
    seen = Map.copyOf(seen);
    refreshed = Set.copyOf(refreshed);
  }

  /**
   * Handles a reading, before the ledgers get it.
   *
   * @param locks an entry for each absent node, with the digests of the locks that it holds
   */
  public AbsentLocks after(Map<NodeName, Map<LockName, String>> locks) {
    Map<NodeName, Set<String>> next = new HashMap<>();
    Set<NodeName> renewed = new HashSet<>();
    locks.forEach((node, held) -> {
      Set<String> read =
          held.values().stream()
              .filter(digest -> !digest.equals(Loss.UNKNOWN_DIGEST))
              .collect(Collectors.toUnmodifiableSet());
      Set<String> before = seen.getOrDefault(node, read);
      if (before.containsAll(read)) {
        next.put(node, before);
      } else {
        next.put(node, read);
        renewed.add(node);
      }
    });
    return new AbsentLocks(next, renewed);
  }

  /**
   * Whether a proof that the holder is off applies to this state of its lock. A master refreshes no
   * agent lock of another node, so such a lock shows nothing.
   */
  public boolean covers(NodeName holder, LockName lock, String digest) {
    boolean own = lock.equals(LockName.MANAGER) || lock.equals(LockName.agent(holder));
    return !own || seen.getOrDefault(holder, Set.of()).contains(digest);
  }
}
