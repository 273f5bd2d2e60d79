package org.quorate.ha.crm;

import java.util.List;
import org.quorate.ha.HaEvent;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * A command of the CRM; commands are executed in order. If one fails, the rest of the round must be
 * skipped. The memory is kept regardless, since the next round re-reads everything else.
 */
public sealed interface CrmCommand {
  record WriteManagerStatus(ManagerStatus status) implements CrmCommand {}

  /** Releases the manager lock, only if this node holds it. */
  record ReleaseManagerLock() implements CrmCommand {}

  /** Arms this daemon's watchdog client: from now on the node is reset 60 s after the last feed. */
  record OpenWatchdog() implements CrmCommand {}

  record FeedWatchdog() implements CrmCommand {}

  /** Closes the watchdog cleanly. */
  record CloseWatchdog() implements CrmCommand {}

  /**
   * Recovery: moves the guest's configuration between the nodes' directories, and removes a guest
   * lock of an operation that died with the old node (backup, mounted, migrate, clone, rollback,
   * snapshot, snapshot-delete, suspending, suspended).
   */
  record MoveConfig(ServiceId service, NodeName from, NodeName to) implements CrmCommand {}

  /** Writes the requested state to {@code resources.cfg}, as a stop command requires. */
  record RequestState(ServiceId service, RequestedState state) implements CrmCommand {}

  /**
   * Writes the rules that replace legacy groups, removes the groups from {@code resources.cfg} and
   * deletes {@code groups.cfg}.
   *
   * @param staying groups whose services do not fail back
   */
  record MigrateGroups(RulesFile rules, List<String> staying) implements CrmCommand {
    public MigrateGroups {
      staying = List.copyOf(staying);
    }
  }

  record Report(HaEvent event) implements CrmCommand {}

  /** The daemon may exit now. */
  record Exit() implements CrmCommand {}
}
