package org.quorate.guest.removal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.Ownership;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.files.GuestRulesFile;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.VolumeId;

/**
 * Removes guests with their volumes.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class GuestRemoval<C extends EditableConfig<C>> {
  /** For both types of guest. The subject is the guest's ID and a random one. */
  public static final OperationKind KIND = OperationKind.persistent("guest-removal", "removing");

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
    default void beforeIdIsFree() throws IOException, InterruptedException {}

    /** A record of {@link #KIND}; empty if the caller repeats a removal that does not finish. */
    default Optional<Operation> record() {
      return Optional.empty();
    }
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
    ConfigLock.requireNoLock(vmid, config, ignoreLock || isBeingDestroyed(config));
    ProtectionOption.requireOff(vmid, config, Message.of("guest.protected.destroy", "destroy it"));
    requireStopped(vmid, force);
    SortedSet<VolumeId> volumes = guests.owned(vmid, config);
    for (VolumeId volume : volumes) {
      requireNotSuspended(vmid, volume);
      guests.storages().reservations().requireUnread(volume);
    }
    guests.requireNoClones(volumes);
  }

  private void requireNotSuspended(VmId vmid, VolumeId volume) throws IOException {
    Optional<Message> why = guests.storages().suspension(volume);
    if (why.isPresent()) {
      throw new Refused(
          Message.of(
              "guest.destroy-storage-unusable",
              "cannot destroy {guest}, because '{volume}' would remain: {cause}. Make the storage available. If it is lost, run 'pvesm remove {storage}'",
              guests.label(vmid),
              volume,
              why.get(),
              volume.storage()));
    }
  }

  /**
   * Removes a guest with all of its volumes; missing volumes are no error. The configuration goes
   * last, so that an interrupted removal can be repeated.
   *
   * @param unreferenced also remove the volumes that were allocated for the guest, but that its
   *     configuration does not name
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
        addUnreferenced(vmid, volumes, progress);
      }
      first.run();
      // Without quorum the file could not be removed, so fail before anything is stopped or freed.
      guests.store().write(vmid, config);
      release(vmid, progress);
      guests.context().strandedDisks().release(vmid, volumes);
      Optional<Operation> record = first.record();
      if (record.isPresent()) {
        removeRecorded(record.get(), config, volumes, first, progress);
      } else {
        remove(vmid, volumes, first, progress);
      }
      removeHostFiles(vmid, progress);
    }
  }

  private void addUnreferenced(VmId vmid, SortedSet<VolumeId> volumes, Progress progress)
      throws IOException {
    for (VolumeId found : guests.stored(vmid, progress)) {
      if (volumes.stream().anyMatch(found::isSameAs)) {
        continue;
      }
      guests.storages().reservations().requireNoActiveWriter(found);
      if (guests.storages().attribution().isOfItsGuest(found)) {
        volumes.add(found);
      } else {
        progress.line(
            "kept '%s': it was not allocated for this guest. Remove it with 'pvesm free'"
                .formatted(found));
      }
    }
    guests.requireNoClones(volumes);
  }

  /** A failure is undone while the guest has all of its volumes, and else left to the journal. */
  private void removeRecorded(
      Operation record,
      C config,
      SortedSet<VolumeId> volumes,
      BeforeRemoval first,
      Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(record.mainSubject());
    Journal journal = guests.context().journal();
    SortedSet<VolumeId> remaining = new TreeSet<>(volumes);
    try (TrackedOperation tracked = journal.track(record)) {
      guests.store().write(vmid, config.with("lock", ConfigLock.DESTROYED));
      remove(vmid, remaining, first, progress);
    } catch (IOException | InterruptedException | RuntimeException failed) {
      try {
        if (!volumes.isEmpty()
            && remaining.equals(volumes)
            && !isBeingDestroyed(config)
            && guests.storages().mayExist(volumes.first())) {
          guests.store().writeWithRetry(vmid, config);
        } else {
          journal.write(record);
          progress.line(
              guests.label(vmid)
                  + " keeps its ID until its destruction is completed: see 'quorate operations'");
        }
      } catch (IOException | RuntimeException also) {
        failed.addSuppressed(also);
      }
      throw failed;
    }
  }

  /** Takes each volume out of the set when it is freed. */
  private void remove(
      VmId vmid, SortedSet<VolumeId> volumes, BeforeRemoval first, Progress progress)
      throws IOException, InterruptedException {
    for (VolumeId volume : List.copyOf(volumes)) {
      try {
        guests.storages().freeWithGuest(volume, vmid);
        progress.line("freed '" + volume + "'");
      } catch (InvalidInput unusable) {
        requireNotSuspended(vmid, volume);
        progress.warn("cannot free '" + volume + "': " + ErrorText.describe(unusable));
      }
      volumes.remove(volume);
    }
    GuestRulesFile rules = guests.store().rules(vmid);
    if (rules.remove()) {
      progress.line("removed " + rules.name());
    }
    first.beforeIdIsFree();
    guests.store().delete(vmid);
  }

  /** Whether a destruction has begun to take the guest apart. */
  public static boolean isBeingDestroyed(GuestConfig config) {
    return config.get("lock").filter(ConfigLock.DESTROYED::equals).isPresent();
  }
}
