package org.quorate.guest.lifecycle;

import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.runtime.Workplace;
import org.quorate.guest.vm.Guests;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.Protection;
import org.quorate.guest.volume.StrandedDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** Removes stopped guests with their disks. */
public final class GuestRemoval {
  private final Workplace at;

  public GuestRemoval(Workplace at) {
    this.at = at;
  }

  /** Refuses an action that would remove a protected guest's disks. */
  public static void requireUnprotected(VmId vmid, VmConfig config, String action) {
    Protection.requireOff(vmid, config, action + " it");
  }

  /** As {@link Guests#destroy(VmId, boolean, boolean, Guests.Farewell, Progress)}. */
  public void destroy(
      VmId vmid, boolean unreferenced, boolean ignoreLock, Guests.Farewell first, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) {
      VmConfig config = at.config(vmid);
      Workplace.requireUnlocked(vmid, config, ignoreLock);
      requireUnprotected(vmid, config, "destroy");
      if (at.process(vmid).isPresent()) {
        throw new Refused("VM " + vmid + " is running: stop it before destroying it");
      }
      SortedSet<VolumeId> volumes = new TreeSet<>(GuestDisks.owned(vmid, config));
      if (unreferenced) {
        for (VolumeId found : at.storages().of(vmid)) {
          if (volumes.stream().noneMatch(found::isSameAs)) {
            volumes.add(found);
          }
        }
      }
      new GuestDisks(at).requireNoNeed(volumes);
      first.run();
      // Without quorum the file could not be removed: better known before the disks are gone.
      at.store().write(vmid, config);
      new StrandedDisks(at).release(vmid, volumes);
      for (VolumeId volume : volumes) {
        try {
          at.storages().freeWithGuest(volume, vmid);
          progress.line("freed '" + volume + "'");
        } catch (InvalidInput unusable) {
          progress.warn("'" + volume + "' was left: " + unusable.getMessage());
        }
      }
      at.store().delete(vmid);
      at.tidy(vmid);
    }
  }
}
