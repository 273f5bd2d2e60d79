package org.quorate.api.guests;

import java.io.IOException;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.removal.GuestRemoval;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;

/** Connects what completes the removal of both types of guest. */
public record RemovalWiring(
    GuestModulesWiring guests, HaRequests ha, GuestRegistrations registrations) {
  /** Registers the recovery of destructions, and the cleanup before an ID is used again. */
  public void register() {
    guests.vms.runtime.store.beforeCreation(registrations.pools()::vacate);
    guests.containers.store.beforeCreation(registrations.pools()::vacate);
    guests.shared.journal.register(GuestRemoval.KIND, this::recover);
  }

  private Outcome recover(Operation record, Progress log) throws IOException, InterruptedException {
    if (!guests.vms.runtime.ownership.isPresent()) {
      return Outcome.RETRY;
    }
    VmId vmid = VmId.parse(record.mainSubject());
    new RemovalMethods(guests.vms.runtime.store, new HaGuestRules(GuestType.VM, ha), registrations)
        .complete(
            record,
            (unreferenced, first, _) ->
                guests.vms.driver.destroy(vmid, unreferenced, false, first, log),
            log);
    new RemovalMethods(
            guests.containers.store, new HaGuestRules(GuestType.CONTAINER, ha), registrations)
        .complete(
            record,
            (unreferenced, first, _) ->
                guests.containers.edit.removal.destroy(
                    vmid, unreferenced, false, false, first, log),
            log);
    return Outcome.DONE;
  }
}
