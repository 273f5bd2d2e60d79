package org.quorate.guest;

import java.io.Closeable;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.VmId;

/**
 * Counts the waiters for each guest's lock, so that long, resumable operations can yield to them.
 */
public final class LockWaiters {
  /** The number of waiters; no entry for zero. */
  private final Map<VmId, Integer> waiting = new ConcurrentHashMap<>();

  /** From when, in {@link System#nanoTime}, a sync to a remote yields to one within the cluster. */
  private final Map<VmId, Long> yielding = new ConcurrentHashMap<>();

  public void ask(VmId guest) {
    waiting.merge(guest, 1, Integer::sum);
  }

  public void got(VmId guest) {
    waiting.computeIfPresent(guest, (id, count) -> count > 1 ? count - 1 : null);
  }

  /**
   * Lets the lock's holder make way for replication within the cluster, until the result is closed.
   */
  public Closeable yieldAfter(VmId guest, Duration time) {
    yielding.put(guest, System.nanoTime() + time.toNanos());
    return () -> yielding.remove(guest);
  }

  /** Whether replication within the cluster may ask for the lock. */
  public boolean isYielding(VmId guest) {
    Long from = yielding.get(guest);
    return from != null && System.nanoTime() - from >= 0;
  }

  public boolean isWanted(VmId guest) {
    return waiting.containsKey(guest);
  }
}
