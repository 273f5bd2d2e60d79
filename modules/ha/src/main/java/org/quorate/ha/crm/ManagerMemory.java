package org.quorate.ha.crm;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;

/**
 * The master's state between rounds, in addition to {@code manager_status}. That file is re-read
 * each round, so a round with a failed command leaves no stale state.
 *
 * @param lastSeenMs when each node was last up, by this node's monotonic clock
 * @param unsaved the status that the last round computed but did not store because it ended early;
 *     null = the stored status is current
 * @param disarmed HA was fully disarmed at the end of the last complete round
 * @param schedulerMode the mode last reported
 * @param rebalanceRounds consecutive rounds with too much load imbalance
 * @param groupMigrationRounds rounds until the next attempt to convert legacy groups to rules
 * @param freed nodes proven off whose agent lock was broken during their current absence
 * @param failedMigrations migrations that are not retried until their back-off ends
 * @param rules the compiled rules and their source; null = not compiled yet
 */
public record ManagerMemory(
    Map<NodeName, Long> lastSeenMs,
    @Nullable ManagerStatus unsaved,
    boolean disarmed,
    SchedulerMode schedulerMode,
    int rebalanceRounds,
    int groupMigrationRounds,
    Set<NodeName> freed,
    FailedMigrations failedMigrations,
    @Nullable RuleMemory rules) {
  public ManagerMemory {
    lastSeenMs = Map.copyOf(lastSeenMs);
    freed = Set.copyOf(freed);
  }

  /** The state of a new master, which has not seen any node yet. */
  static ManagerMemory initial(SchedulerMode mode) {
    return new ManagerMemory(
        Map.of(),
        null,
        false,
        mode,
        0,
        GroupMigration.FIRST_TRY_ROUNDS,
        Set.of(),
        FailedMigrations.NONE,
        null);
  }
}
