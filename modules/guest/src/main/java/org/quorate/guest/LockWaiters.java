package org.quorate.guest;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.VmId;

/**
 * Counts the waiters for each guest's lock, so that long, resumable operations can yield to them.
 */
public final class LockWaiters {
  /** The number of waiters; no entry for zero. */
  private final Map<VmId, Integer> waiting = new ConcurrentHashMap<>();

  public void ask(VmId guest) {
    waiting.merge(guest, 1, Integer::sum);
  }

  public void got(VmId guest) {
    waiting.computeIfPresent(guest, (id, count) -> count > 1 ? count - 1 : null);
  }

  public boolean isWanted(VmId guest) {
    return waiting.containsKey(guest);
  }
}
