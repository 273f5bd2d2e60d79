package org.quorate.ha.round;

import java.util.Optional;
import java.util.OptionalLong;
import org.quorate.fencing.lease.Lease;
import org.quorate.ha.crm.CrmCommand;

/** When a newly chosen lease comes into force, and what is done only on a young one. */
public final class LeaseRules {
  private LeaseRules() {}

  /**
   * Whether a lease counts before the others can read of it: one that ends no later than the one in
   * force. A longer one counts when this node's status has told them.
   *
   * @param inForce empty = the others know of none yet
   * @param promiseMs told to the others with the chosen lease; empty = they wait for the lock
   */
  public static boolean countsAtOnce(
      Optional<Lease> inForce, Lease chosen, OptionalLong promiseMs) {
    return promiseMs.isPresent()
        && inForce.filter(now -> chosen.victimEndMs() <= now.victimEndMs()).isPresent();
  }

  /**
   * Whether a command changes what all nodes share. A daemon that stood still in the middle of a
   * round may have a successor by now, so {@link #isYoung} is asked right before.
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
