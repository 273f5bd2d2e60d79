package org.quorate.api.qemu;

import java.io.IOException;
import org.quorate.access.pool.GuestPools;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.guest.edit.DestroyedGuests;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.GuestEntries;
import org.quorate.model.tree.Tree;
import org.quorate.storage.usage.PreallocatedDisks;

/** Tells the modules {@code access}, {@code storage} and {@code guest} of a new or destroyed VM. */
public record GuestRegistrations(Tree tree, FileLock lock) {
  GuestPools pools() {
    return new GuestPools(tree, lock);
  }

  PreallocatedDisks preallocatedDisks() {
    return new PreallocatedDisks(tree, lock);
  }

  void add(PoolPlacement placement, Progress log) throws IOException {
    pools().add(GuestType.VM, placement, log);
    if (placement.isNew()) {
      preallocatedDisks().forget(placement.vmid());
    }
  }

  void remove(VmId vmid, boolean purge, Progress log) throws InterruptedException {
    GuestEntries guest = new GuestEntries(tree, lock, GuestType.VM, vmid, log);
    GuestPools.forget(guest);
    DestroyedGuests.forget(guest, purge);
  }
}
