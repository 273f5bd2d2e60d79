package org.quorate.guest.lifecycle;

import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.cleanup.RuntimeCleanup;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.Protection;
import org.quorate.guest.volume.StrandedDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Removes stopped guests with their disks. */
public final class GuestRemoval {
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final GuestDisks guestDisks;
  private final StrandedDisks strandedDisks;

  public GuestRemoval(
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      GuestDisks guestDisks,
      StrandedDisks strandedDisks) {
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.processes = processes;
    this.cleanup = cleanup;
    this.guestDisks = guestDisks;
    this.strandedDisks = strandedDisks;
  }

  /** Refuses an action that would remove a protected guest's disks. */
  public static void requireUnprotected(VmId vmid, VmConfig config, String action) {
    Protection.requireOff(vmid, config, action + " it");
  }

  /** What has to be done before a guest is removed. */
  @FunctionalInterface
  public interface BeforeRemoval {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Removes a stopped guest with all of its disks; missing disks are no error.
   *
   * @param unreferenced also remove the guest's disks that its configuration does not reference
   * @param first runs after all checks have passed, while the guest cannot be started; if it fails,
   *     the guest is unchanged
   */
  public void destroy(
      VmId vmid, boolean unreferenced, boolean ignoreLock, BeforeRemoval first, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, ignoreLock);
      requireUnprotected(vmid, config, "destroy");
      if (processes.findUnlessEnded(vmid).isPresent()) {
        throw new Refused(
            "VM " + vmid + " is running: stop it, a VM cannot be destroyed while it is running");
      }
      SortedSet<VolumeId> volumes = new TreeSet<>(GuestDisks.owned(vmid, config));
      if (unreferenced) {
        for (VolumeId found : storages.of(vmid)) {
          if (volumes.stream().noneMatch(found::isSameAs)) {
            volumes.add(found);
          }
        }
      }
      guestDisks.requireNoDependents(volumes);
      first.run();
      // Without quorum the file could not be removed, so fail before the disks are freed.
      store.write(vmid, config);
      strandedDisks.release(vmid, volumes);
      for (VolumeId volume : volumes) {
        try {
          storages.freeWithGuest(volume, vmid);
          progress.line("freed '" + volume + "'");
        } catch (InvalidInput unusable) {
          progress.warn("cannot free '" + volume + "': " + unusable.getMessage());
        }
      }
      store.delete(vmid);
      cleanup.afterExit(vmid);
    }
  }
}
