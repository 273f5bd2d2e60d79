package org.quorate.ha.crm;

import java.util.HashMap;
import java.util.Map;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Recently failed migrations. During a back-off period the manager does not choose the same target
 * for the same service, so it tries other nodes instead of repeating the failure in every round.
 */
public record FailedMigrations(Map<Migration, Pause> pauses) {
  static final FailedMigrations NONE = new FailedMigrations(Map.of());

  /** Most failures are caused by a daemon that is still starting. */
  static final long FIRST_PAUSE_MS = 15_000;

  static final long LONGEST_PAUSE_MS = 60_000;

  /** A failure this long after the last back-off period counts as unrelated. */
  private static final long FORGOTTEN_MS = 600_000;

  /** A service and its migration target. */
  public record Migration(ServiceId sid, NodeName target) {}

  /** A back-off period, on the master's monotonic clock. */
  public record Pause(long untilMs, long lengthMs) {}

  public FailedMigrations {
    pauses = Map.copyOf(pauses);
  }

  /** Returns a copy without the entries that have expired by that time. */
  FailedMigrations at(long nowMs) {
    Map<Migration, Pause> left = new HashMap<>(pauses);
    return left.values().removeIf(pause -> nowMs - pause.untilMs() > FORGOTTEN_MS)
        ? new FailedMigrations(left)
        : this;
  }

  /** Returns a copy with one more failure, which doubles the back-off period. */
  FailedMigrations with(ServiceId sid, NodeName target, long nowMs) {
    Migration migration = new Migration(sid, target);
    Pause last = pauses.get(migration);
    long lengthMs = last == null ? FIRST_PAUSE_MS : Math.min(2 * last.lengthMs(), LONGEST_PAUSE_MS);
    Map<Migration, Pause> more = new HashMap<>(pauses);
    more.put(migration, new Pause(nowMs + lengthMs, lengthMs));
    return new FailedMigrations(more);
  }

  boolean isPaused(ServiceId sid, NodeName target, long nowMs) {
    Pause pause = pauses.get(new Migration(sid, target));
    return pause != null && nowMs < pause.untilMs();
  }

  /** Whether the migration has failed at least twice in a row. */
  boolean keepsFailing(ServiceId sid, NodeName target) {
    Pause pause = pauses.get(new Migration(sid, target));
    return pause != null && pause.lengthMs() > FIRST_PAUSE_MS;
  }
}
