package org.quorate.update;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Measures the age of the times in a stored run. They may come from another node, or from a clock
 * that was set since, so each only identifies its event. A new leader begins its waits again.
 */
public final class WaitTimers {
  private final LongSupplier monotonicMs;

  /** When each stored time was first asked for; removed when the run no longer has it. */
  private final Map<Long, Long> seenMs = new HashMap<>();

  public WaitTimers(LongSupplier monotonicMs) {
    this.monotonicMs = monotonicMs;
  }

  /** See {@link UpdateFacts#ageMs}. */
  public long ageMs(long storedMs) {
    long nowMs = monotonicMs.getAsLong();
    return nowMs - seenMs.computeIfAbsent(storedMs, _ -> nowMs);
  }

  /** Forgets the times that the run does not have. */
  public void retain(UpdateRun run) {
    Set<Long> stored = new HashSet<>();
    for (NodeProgress node : run.nodes()) {
      stored.add(node.sinceMs());
      stored.addAll(node.stopping().values());
    }
    seenMs.keySet().retainAll(stored);
  }
}
