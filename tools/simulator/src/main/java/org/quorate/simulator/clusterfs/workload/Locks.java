package org.quorate.simulator.clusterfs.workload;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The locks that were granted to hosts, and until when each host may rely on them. */
public final class Locks {
  /** A lock that was not refreshed for this long may be granted to another host. */
  public static final long LIFETIME_MS = 120_000;

  private final Map<String, Hold> holds = new HashMap<>();
  private Optional<String> conflict = Optional.empty();
  private long taken;

  private record Hold(int host, long surelyFromMs) {}

  /** A mkdir requested at {@code invokedMs} was acknowledged now. */
  void taken(String lock, int host, long invokedMs, long nowMs) {
    taken++;
    Hold held = holds.get(lock);
    if (held != null && nowMs < held.surelyFromMs() + LIFETIME_MS) {
      conflict =
          Optional.of(
              "%s was granted to host %d, %d ms after host %d requested and acquired it"
                  .formatted(lock, host, nowMs - held.surelyFromMs(), held.host()));
    }
    holds.put(lock, new Hold(host, invokedMs));
  }

  /** A refresh requested at that time was acknowledged. */
  void refreshed(String lock, int host, long invokedMs) {
    holds.computeIfPresent(
        lock, (l, hold) -> hold.host() == host ? new Hold(host, invokedMs) : hold);
  }

  /** The holder no longer relies on the lock. */
  void released(String lock, int host) {
    Hold hold = holds.get(lock);
    if (hold != null && hold.host() == host) {
      holds.remove(lock);
    }
  }

  /** Describes two simultaneous holders, if there were any. */
  public Optional<String> conflict() {
    return conflict;
  }

  /** How often a lock was granted. */
  public long taken() {
    return taken;
  }
}
