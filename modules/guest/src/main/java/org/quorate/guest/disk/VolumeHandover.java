package org.quorate.guest.disk;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Gives a volume to another guest of the same type on this node. At most one configuration
 * references it at any time; if the daemon dies in between, the next one assigns it to the guest
 * whose ID is in the volume name.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class VolumeHandover<C extends GuestConfig> {
  private final OperationKind kind;
  private final ConfigStore<C> store;
  private final Storages storages;
  private final Journal journal;
  private final GuestVolumes<C> guests;

  protected VolumeHandover(OperationKind kind, GuestVolumes<C> guests) {
    this.kind = kind;
    this.guests = guests;
    store = guests.store();
    storages = guests.storages();
    journal = guests.context().journal();
  }

  /**
   * The configuration with the volume as an option, whose properties are those of {@code before}.
   */
  protected abstract C with(C config, String key, String before, Volume given);

  protected abstract C without(C config, String key);

  protected abstract PendingChanges pending(C config);

  /** The volume of the source option; refused if this type cannot give it to the target option. */
  protected abstract VolumeId givable(
      DriveSlot from, C giver, DriveSlot to, C taker, Progress progress) throws IOException;

  protected static boolean isUnused(String key) {
    return DriveKeys.UNUSED.matcher(key).matches();
  }

  /**
   * @param to the target option, which must be free
   */
  final void give(DriveSlot from, DriveSlot to, Progress progress)
      throws IOException, InterruptedException {
    if (from.vmid().equals(to.vmid())) {
      throw new InvalidInput(
          Message.of(
              "reassign.same-guest",
              "{guest} already owns the {noun}: specify another guest",
              label(to.vmid()),
              guests.noun()));
    }
    boolean ordered = from.vmid().value() < to.vmid().value();
    try (GuestLocks.Held first = guests.locker().lock(ordered ? from.vmid() : to.vmid());
        GuestLocks.Held second = guests.locker().lock(ordered ? to.vmid() : from.vmid())) {
      C giver = read(from);
      C taker = read(to);
      VolumeId disk = givable(from, giver, to, taker, progress);
      requireFree(to, taker);
      requireDetachable(from, giver, disk);
      handOver(from, giver, to, taker, disk, progress);
    }
  }

  private C read(DriveSlot slot) throws IOException {
    C config = guests.unlocked(slot.vmid(), slot.digest(), false);
    if (guests.isRunning(slot.vmid()) && !isUnused(slot.key())) {
      throw new Refused(
          Message.of(
              "reassign.running",
              "{guest} is running: shut it down. Only an unused {noun}, such as unused0, can be reassigned from or to a running guest",
              label(slot.vmid()),
              guests.noun()));
    }
    return config;
  }

  private void requireFree(DriveSlot to, C taker) {
    if (taker.get(to.key()).isPresent() || pending(taker).concerns(to.key())) {
      throw new Refused(
          Message.of(
              "reassign.key-taken",
              "{guest} already has a {noun} '{key}': specify another key with {option}",
              label(to.vmid()),
              guests.noun(),
              to.key(),
              "--target-" + guests.noun()));
    }
    if (taker.isTemplate()) {
      throw new Refused(
          Message.of(
              "reassign.template",
              "{guest} is a template, so its {noun}s cannot be changed",
              label(to.vmid()),
              guests.noun()));
    }
  }

  private void requireDetachable(DriveSlot from, C giver, VolumeId disk) {
    if (!disk.owner().equals(Optional.of(from.vmid()))) {
      throw new InvalidInput(
          Message.of(
              "reassign.not-owned",
              "'{volume}' is not owned by {guest}",
              disk,
              label(from.vmid())));
    }
    if (disk.isBase()) {
      throw new Refused(
          Message.of(
              "reassign.base",
              "'{volume}' is a template's base image and cannot be reassigned: clone the template",
              disk));
    }
    ProtectionOption.requireOff(
        from.vmid(),
        giver,
        Message.of(
            "guest.protected.reassign", "reassign its {noun} '{volume}'", guests.noun(), disk));
    if (guests.named(without(giver, from.key())).stream().anyMatch(disk::isSameAs)) {
      throw new Refused(
          Message.of(
              "reassign.in-use",
              "'{volume}' is used by snapshots or other options of {guest}",
              disk,
              label(from.vmid())));
    }
  }

  private void handOver(
      DriveSlot from, C giver, DriveSlot to, C taker, VolumeId disk, Progress progress)
      throws IOException, InterruptedException {
    String value = giver.get(from.key()).orElseThrow();
    // An invalid option must fail before the volume is renamed.
    var unused = with(taker, to.key(), value, DiskOperations.existing(storages, from.key(), disk));
    storages.requireExclusive(VolumeAction.REASSIGN, disk, from.vmid());
    List<VolumeId> others = volumes(disk.storage(), to.vmid()).stream().map(Volume::id).toList();
    ReassignmentRecord note =
        new ReassignmentRecord(from.vmid(), from.key(), to.vmid(), to.key(), value, others);
    store.write(from.vmid(), giver); // without quorum it is refused here, at once
    Volume given;
    List<VolumeId> claimed = new ArrayList<>();
    Operation record = note.toOperation(kind);
    try (RunningOperation running = journal.begin(record)) {
      try {
        storages.reservations().reserve(record.id(), record.task(), List.of(disk));
        store.write(from.vmid(), without(giver, from.key()));
        given =
            storages.give(
                disk,
                to.vmid(),
                id -> {
                  running.update(current -> current.withAllocated(List.of(id)));
                  storages.reservations().reserve(record.id(), record.task(), List.of(disk, id));
                  return !storages.reservations().isBeingRemoved(id) && claimed.add(id);
                });
      } catch (IOException | InvalidInput refused) {
        // If this lookup fails too, the record stays, and the recovery decides.
        if (!claimed.isEmpty() && storages.find(disk).isEmpty()) {
          throw refused; // it was renamed, so the recovery attaches it to the target
        }
        store.writeWithRetry(from.vmid(), giver);
        if (claimed.stream().noneMatch(storages::mayExist)) {
          storages.reservations().release(record.id());
          running.finish();
        }
        throw refused;
      }
      store.writeWithRetry(to.vmid(), with(taker, to.key(), value, given));
      storages.reservations().release(record.id());
      running.finish();
    }
    progress.line(
        "reassigned '%s' of %s to %s as %s ('%s')"
            .formatted(disk, label(from.vmid()), label(to.vmid()), to.key(), given.id()));
  }

  private List<Volume> volumes(StorageId storage, VmId owner) throws IOException {
    return storages.list(storage).stream()
        .filter(volume -> volume.id().owner().filter(owner::equals).isPresent())
        .toList();
  }

  /** Recovers a {@link ReassignmentRecord}: the guest whose ID the volume has gets the disk. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    ReassignmentRecord note = ReassignmentRecord.of(operation);
    try (GuestLocks.Held giver = guests.locks().take(note.giver(), Duration.ZERO);
        GuestLocks.Held taker = guests.locks().take(note.taker(), Duration.ZERO)) {
      if (giver == null || taker == null || !guests.quorate().getAsBoolean()) {
        return Outcome.RETRY;
      }
      if (!journal.find(operation.kind(), operation.subject()).equals(Optional.of(operation))) {
        return Outcome.RETRY; // it was finished or replaced meanwhile
      }
      end(note, operation.allocated().stream().map(VolumeId::parse).findFirst(), progress::line);
      storages.reservations().release(operation.id());
      journal.remove(
          operation.kind(), operation.subject()); // before the target guest gets other volumes
      return Outcome.DONE;
    }
  }

  /**
   * @param claimed the new name; empty if none was chosen yet, and in the records of 0.3.0
   */
  private void end(ReassignmentRecord note, Optional<VolumeId> claimed, Consumer<String> told)
      throws IOException {
    VolumeId disk =
        guests
            .volumeIn(note.value())
            .orElseThrow(() -> new IOException(note.value() + " is not a disk"));

    Optional<Volume> stayed = storages.find(disk);
    if (stayed.isPresent()) {
      name(note.giver(), note.from(), note.value(), stayed.get(), told);
    }
    for (Volume volume : volumes(disk.storage(), note.taker())) {
      if (!claimed.map(volume.id()::isSameAs).orElse(!note.others().contains(volume.id()))) {
        continue;
      }
      if (stayed.isEmpty()) {
        name(note.taker(), note.to(), note.value(), volume, told);
      } else if (claimed.isPresent() && isPlaceholder(volume)) {
        storages.free(volume.id());
      }
    }
  }

  /** A file-based storage reserves the new name with an empty file. */
  private boolean isPlaceholder(Volume volume) throws IOException {
    return volume.size().bytes() == 0
        && !volume.id().isSubvolume()
        && !storages.isPreallocated(volume.id())
        && storages.usage().of(volume.id()).isEmpty();
  }

  /**
   * Adds it as an unused disk if its option is taken by now, or the guest was started without it.
   */
  private void name(VmId vmid, String key, String before, Volume disk, Consumer<String> told)
      throws IOException {
    C config = store.read(vmid).orElse(null);
    if (config == null) {
      told.accept(
          label(vmid)
              + " is no longer on this node: run '"
              + (store.type() == GuestType.VM ? "qm disk rescan" : "pct rescan")
              + "' to find '"
              + disk.id()
              + "'");
    } else if (guests.named(config).stream().noneMatch(disk.id()::isSameAs)) {
      boolean free = config.get(key).isEmpty() && !guests.isRunning(vmid);
      store.write(
          vmid, free ? with(config, key, before, disk) : guests.withUnused(config, disk.id()));
      told.accept(
          "volume '"
              + disk.id()
              + "' is now "
              + (free ? key : "an unused disk")
              + " of "
              + label(vmid));
    }
  }

  private String label(VmId vmid) {
    return store.type().label(vmid);
  }
}
