package org.quorate.ha.crm;

import org.jspecify.annotations.Nullable;

/**
 * The CRM's state between rounds; all of it is lost when the daemon restarts.
 *
 * @param idleRounds consecutive master rounds without any service
 * @param manager the master's own state; null unless master
 * @param shutdownAnnounced the shutdown request was reported
 * @param disarmed this CRM runs without a watchdog because HA is disarmed
 */
public record CrmMemory(
    CrmState state,
    boolean watchdogOpen,
    int idleRounds,
    @Nullable ManagerMemory manager,
    boolean shutdownAnnounced,
    boolean disarmed) {

  public static CrmMemory initial() {
    return new CrmMemory(CrmState.WAIT_FOR_QUORUM, false, 0, null, false, false);
  }
}
