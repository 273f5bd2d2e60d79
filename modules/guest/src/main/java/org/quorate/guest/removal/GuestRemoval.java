package org.quorate.guest.removal;

import java.io.IOException;
import java.util.SortedSet;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.Ownership;
import org.quorate.guest.files.GuestRulesFile;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;

/**
 * Removes guests with their volumes.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class GuestRemoval<C extends GuestConfig> {
  private final GuestVolumes<C> guests;
  private final Ownership ownership;

  protected GuestRemoval(GuestVolumes<C> guests, Ownership ownership) {
    this.guests = guests;
    this.ownership = ownership;
  }

  /** What has to be done before a guest is removed. */
  @FunctionalInterface
  public interface BeforeRemoval {
    void run() throws IOException, InterruptedException;

    /** Runs after the volumes are freed, while the configuration still reserves the guest's ID. */
    default void beforeIdIsFree() throws InterruptedException {}
  }

  /** Refuses a running guest, with a message that clients compare. */
  protected abstract void requireStopped(VmId vmid, boolean force) throws IOException;

  /** Ends this node's use of the guest's volumes. */
  protected void release(VmId vmid, Progress progress) throws IOException, InterruptedException {}

  protected abstract void removeHostFiles(VmId vmid, Progress progress)
      throws IOException, InterruptedException;

  /** Refuses what {@link #destroy} would refuse, without changing anything. */
  public final void check(VmId vmid, boolean ignoreLock, boolean force) throws IOException {
    C config = guests.store().require(vmid);
    ConfigLock.requireNoLock(vmid, config, ignoreLock);
    ProtectionOption.requireOff(vmid, config, Message.of("guest.protected.destroy", "destroy it"));
    requireStopped(vmid, force);
    guests.requireNoClones(guests.owned(vmid, config));
  }

  /**
   * Removes a guest with all of its volumes; missing volumes are no error. The configuration goes
   * last, so that an interrupted removal can be repeated.
   *
   * @param unreferenced also remove the guest's volumes that its configuration does not name
   * @param force stop a running container; a running VM is always refused
   * @param first runs after all checks have passed, while the guest cannot be started; if it fails,
   *     the guest is unchanged
   */
  public final void destroy(
      VmId vmid,
      boolean unreferenced,
      boolean ignoreLock,
      boolean force,
      BeforeRemoval first,
      Progress progress)
      throws IOException, InterruptedException {
    ownership.await(
        vmid,
        Message.of("guest.cannot-destroy", "cannot destroy {guest}", guests.label(vmid)),
        false,
        progress);
    try (GuestLocks.Held held = guests.locker().lock(vmid)) {
      check(vmid, ignoreLock, force);
      C config = guests.store().require(vmid);
      SortedSet<VolumeId> volumes = guests.owned(vmid, config);
      if (unreferenced) {
        for (VolumeId found : guests.stored(vmid, progress)) {
          if (volumes.stream().noneMatch(found::isSameAs)) {
            guests.storages().reservations().requireNoActiveWriter(found);
            volumes.add(found);
          }
        }
        guests.requireNoClones(volumes);
      }
      first.run();
      // Without quorum the file could not be removed, so fail before anything is stopped or freed.
      guests.store().write(vmid, config);
      release(vmid, progress);
      guests.context().strandedDisks().release(vmid, volumes);
      for (VolumeId volume : volumes) {
        try {
          guests.storages().freeWithGuest(volume, vmid);
          progress.line("freed '" + volume + "'");
        } catch (InvalidInput unusable) {
          progress.warn("cannot free '" + volume + "': " + ErrorText.describe(unusable));
        }
      }
      GuestRulesFile rules = guests.store().rules(vmid);
      if (rules.remove()) {
        progress.line("removed " + rules.name());
      }
      first.beforeIdIsFree();
      guests.store().delete(vmid);
      removeHostFiles(vmid, progress);
    }
  }
}
