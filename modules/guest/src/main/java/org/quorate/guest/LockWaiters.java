package org.quorate.guest;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.VmId;

/** Who waits for a guest: what takes long and can go on later lets others pass. */
public final class LockWaiters {
  /** How many wait; no entry for none. */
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
