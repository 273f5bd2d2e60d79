package org.quorate.guest.disk;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.Volume;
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
  private final GuestLocks locks;
  private final Journal journal;
  private final Cluster cluster;

  protected VolumeHandover(
      OperationKind kind,
      ConfigStore<C> store,
      Storages storages,
      GuestLocks locks,
      Journal journal,
      Cluster cluster) {
    this.kind = kind;
    this.store = store;
    this.storages = storages;
    this.locks = locks;
    this.journal = journal;
    this.cluster = cluster;
  }

  /**
   * The configuration with the volume as an option, whose properties are those of {@code before}.
   */
  protected abstract C with(C config, String key, String before, Volume given);

  /** The configuration with a volume as {@code unusedN}. */
  protected abstract C withUnused(C config, VolumeId volume);

  /** Every volume that a configuration references. */
  protected abstract Collection<VolumeId> named(C config);

  /** The volume in the value of an option. */
  protected abstract Optional<VolumeId> volumeOf(String value);

  protected abstract boolean isRunning(VmId vmid) throws IOException;

  /**
   * Renames the volume and changes both configurations. Call with both guests locked.
   *
   * @param without the giver's configuration without the volume
   */
  protected final void handOver(
      Reassignment.DriveSlot from,
      C giver,
      C without,
      Reassignment.DriveSlot to,
      C taker,
      VolumeId disk,
      Progress progress)
      throws IOException, InterruptedException {
    String value = giver.get(from.key()).orElseThrow();
    storages.requireExclusive("reassign", disk, from.vmid());
    List<VolumeId> others = volumes(disk.storage(), to.vmid()).stream().map(Volume::id).toList();
    ReassignmentRecord note =
        new ReassignmentRecord(from.vmid(), from.key(), to.vmid(), to.key(), value, others);
    store.write(from.vmid(), giver); // without quorum it is refused here, at once
    Volume given;
    try (RunningOperation running = journal.begin(note.toOperation(kind))) {
      try {
        store.write(from.vmid(), without);
        given = storages.give(disk, to.vmid());
      } catch (IOException | InvalidInput refused) {
        store.writeWithRetry(from.vmid(), giver);
        running.finish();
        throw refused;
      }
      store.writeWithRetry(to.vmid(), with(taker, to.key(), value, given));
      running.finish();
    }
    progress.line(
        "reassigned '"
            + disk
            + "' of "
            + label(from.vmid())
            + " to "
            + label(to.vmid())
            + " as "
            + to.key()
            + " ('"
            + given.id()
            + "')");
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
    try (GuestLocks.Held giver = locks.take(note.giver(), Duration.ZERO);
        GuestLocks.Held taker = locks.take(note.taker(), Duration.ZERO)) {
      if (giver == null || taker == null || !cluster.quorate()) {
        return Outcome.RETRY;
      }
      if (!journal.find(operation.kind(), operation.subject()).equals(Optional.of(operation))) {
        return Outcome.RETRY; // it was finished or replaced meanwhile
      }
      end(note, progress::line);
      journal.remove(
          operation.kind(), operation.subject()); // before the target guest gets other volumes
      return Outcome.DONE;
    }
  }

  private void end(ReassignmentRecord note, Consumer<String> told) throws IOException {
    VolumeId disk =
        volumeOf(note.value()).orElseThrow(() -> new IOException(note.value() + " is not a disk"));

    Optional<Volume> stayed = storages.find(disk);
    if (stayed.isPresent()) {
      name(note.giver(), note.from(), note.value(), stayed.get(), told);
      return;
    }
    for (Volume volume : volumes(disk.storage(), note.taker())) {
      if (!note.others().contains(volume.id())) {
        name(note.taker(), note.to(), note.value(), volume, told);
      }
    }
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
    } else if (named(config).stream().noneMatch(disk.id()::isSameAs)) {
      boolean free = config.get(key).isEmpty() && !isRunning(vmid);
      store.write(vmid, free ? with(config, key, before, disk) : withUnused(config, disk.id()));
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
