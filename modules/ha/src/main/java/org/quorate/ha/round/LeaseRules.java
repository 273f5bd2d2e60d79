package org.quorate.ha.round;

import java.util.Optional;
import java.util.OptionalLong;
import org.quorate.fencing.lease.Lease;
import org.quorate.ha.crm.CrmCommand;

/** Decides when a newly chosen lease takes effect, and which commands require a fresh lease. */
public final class LeaseRules {
  private LeaseRules() {}

  /**
   * Whether a lease takes effect before it is published, which is the case if it expires no later
   * than the current one. A longer lease takes effect once this node's status has published it.
   *
   * @param inForce empty = no lease is published yet
   * @param promiseMs published with the chosen lease; empty = other nodes wait for the lock
   */
  public static boolean countsAtOnce(
      Optional<Lease> inForce, Lease chosen, OptionalLong promiseMs) {
    return promiseMs.isPresent()
        && inForce.filter(now -> chosen.victimEndMs() <= now.victimEndMs()).isPresent();
  }

  /**
   * Whether a command changes shared cluster state. A daemon that stalled in the middle of a round
   * may have a successor by now, so {@link #isYoung} is checked immediately before such a command.
   */
  public static boolean needsYoungLease(CrmCommand command) {
    return switch (command) {
      case CrmCommand.WriteManagerStatus ignored -> true;
      case CrmCommand.MoveConfig ignored -> true;
      case CrmCommand.RequestState ignored -> true;
      case CrmCommand.MigrateGroups ignored -> true;
      case CrmCommand.ReleaseManagerLock ignored -> false;
      case CrmCommand.OpenWatchdog ignored -> false;
      case CrmCommand.FeedWatchdog ignored -> false;
      case CrmCommand.CloseWatchdog ignored -> false;
      case CrmCommand.Report ignored -> false;
      case CrmCommand.Exit ignored -> false;
    };
  }

  /**
   * Whether this node may still act on its lock.
   *
   * @param ageMs since the last successful refresh of the lock began
   */
  public static boolean isYoung(Optional<Lease> inForce, long ageMs) {
    return inForce.filter(lease -> lease.mayStart(ageMs)).isPresent();
  }
}
