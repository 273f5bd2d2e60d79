package org.quorate.vm.edit;

import java.io.IOException;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.tree.GuestEntries;

/** Removes a destroyed guest's jobs and record of preallocated disks. */
public final class DestroyedGuests {
  private DestroyedGuests() {}

  /**
   * @param purge also removes the guest from backup and replication jobs
   */
  public static void forget(GuestEntries guest, boolean purge)
      throws IOException, InterruptedException {
    if (purge) {
      guest.removeFrom("jobs.cfg", JobReferences::withoutBackupJobs);
      guest.removeFrom("replication.cfg", JobReferences::withoutReplicationJobs);
      guest.removeFrom("remote-replication.cfg", JobReferences::withoutRemoteJobs);
    }
    new PreallocatedDisks(guest.tree(), guest.lock()).forget(guest.vmid());
  }
}
