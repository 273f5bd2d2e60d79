package org.quorate.guest.volume;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.usage.VolumeUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back the {@link RecordedVolumes} of a daemon or node that failed. A guest that has only its
 * lock is removed, and so is each disk that no configuration in the cluster references.
 *
 * @param <C> the configuration of the type of guest
 */
public record AllocationRecovery<C extends GuestConfig>(
    RecordedVolumes.Context<C> context, GuestLocks locks, BooleanSupplier quorate, Guest<C> guest) {
  private static final Logger log = LoggerFactory.getLogger(AllocationRecovery.class);

  /** A running allocation, or any other operation on the guest, has priority. */
  private static final Duration NO_WAIT = Duration.ZERO;

  /** What depends on the type of guest. The guest's lock is held. */
  public interface Guest<C> {
    /** Whether a volume is on its way to this guest, and may have a recorded name. */
    boolean awaitsVolume(VmId vmid) throws IOException;

    boolean hasOnlyLock(C config);

    /** Ends what may still write to the volumes, which are freed next. */
    void stopWriters(VmId vmid, List<VolumeId> orphans, Progress progress)
        throws IOException, InterruptedException;

    /** Whether the storage's content types include this type's volumes. */
    boolean isStoredOn(StorageDefinition storage);

    /** The command that adds unreferenced volumes to a configuration. */
    String rescanCommand();
  }

  /** Recovers an {@link Allocation}. Nothing is freed without quorum. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    if (!quorate.getAsBoolean()) {
      return Outcome.RETRY;
    }
    VmId vmid = Allocation.of(operation).vmid();
    try (GuestLocks.Held allocating = context.allocationLocks().take(vmid, NO_WAIT);
        GuestLocks.Held held = allocating == null ? null : locks.take(vmid, NO_WAIT)) {
      if (held == null || guest.awaitsVolume(vmid)) {
        return Outcome.RETRY;
      }
      Optional<Operation> current = context.journal().find(context.kind(), operation.subject());
      if (current.isPresent()) { // else it was finished meanwhile
        try {
          undo(current.get(), progress);
        } finally { // a storage that has failed permanently must be removable
          context.storages().reservations().release(operation.id());
        }
        // Before its names can be reused.
        context.journal().remove(context.kind(), operation.subject());
      }
      return Outcome.DONE;
    }
  }

  private void undo(Operation record, Progress progress) throws IOException, InterruptedException {
    Allocation allocation = Allocation.of(record);
    ConfigStore<C> store = context.store();
    VmId vmid = allocation.vmid();
    NodeName owner = store.everywhere().get(vmid);
    if (owner != null && !owner.equals(context.settings().node())) {
      log.warn(
          "{} is now on {}: run '{}' there to find its incomplete disks",
          store.type().label(vmid),
          owner,
          guest.rescanCommand());
      return;
    }
    Optional<C> empty =
        store.read(vmid).filter(config -> allocation.newGuest() && guest.hasOnlyLock(config));
    if (empty.isPresent()) {
      // A configuration that cannot be written cannot be removed either, so fail early.
      store.write(vmid, empty.get());
    }
    guest.stopWriters(vmid, orphans(allocation), progress);
    // Ending a copy may have changed the configuration.
    List<VolumeId> freed = new ArrayList<>();
    for (VolumeId disk : orphans(allocation)) {
      // The name was free if the daemon died before it created the disk, or after it freed it.
      if (context.storages().isPreallocated(disk)) {
        progress.line(
            "'%s' is kept, because a user has allocated a volume of that name: run '%s' to find it"
                .formatted(disk, guest.rescanCommand()));
      } else {
        context.storages().free(disk);
        freed.add(disk);
      }
    }
    if (empty.isPresent()) {
      if (record.details().containsKey(Allocation.COPIED_RULES)) {
        store.rules(vmid).remove();
      }
      store.delete(vmid);
    }
    report(store.type().label(vmid), empty.isPresent(), freed, progress);
  }

  private List<VolumeId> orphans(Allocation allocation) throws IOException {
    List<VolumeId> orphans = new ArrayList<>();
    VolumeUsage usage = context.storages().usage();
    for (VolumeId disk : allocation.disks()) {
      if (usage.of(disk).isEmpty() && !isOnOtherContent(disk)) {
        orphans.add(disk);
      }
    }
    return orphans;
  }

  /** Such a volume is never freed, so trying again would not help. */
  private boolean isOnOtherContent(VolumeId disk) throws IOException {
    return context
        .storages()
        .config()
        .storage(disk.storage())
        .filter(one -> !guest.isStoredOn(one))
        .isPresent();
  }

  private static void report(
      String label, boolean removed, List<VolumeId> freed, Progress progress) {
    String disks =
        (freed.size() == 1 ? "disk " : "disks ")
            + freed.stream().map(disk -> "'" + disk + "'").collect(Collectors.joining(", "));
    String guest = "the incomplete " + label;
    String what;
    if (removed) {
      what = guest + (freed.isEmpty() ? " was removed" : " and its " + disks + " were removed");
    } else if (!freed.isEmpty()) {
      what = "the orphaned " + disks + " " + (freed.size() == 1 ? "was removed" : "were removed");
    } else {
      return;
    }
    progress.line(what);
  }
}
