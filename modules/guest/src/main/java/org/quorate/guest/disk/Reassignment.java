package org.quorate.guest.disk;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.Protection;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Reassigns a disk to another guest of this node. At most one configuration references it at any
 * time; if the daemon dies in between, the next one assigns it to the guest whose ID is in the
 * volume name.
 */
public final class Reassignment {
  private static final String UNUSED = "unused[0-9]{1,3}";

  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocks locks;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final Journal journal;
  private final Cluster cluster;

  public Reassignment(
      VmConfigStore store,
      Storages storages,
      GuestLocks locks,
      GuestLocker locker,
      QemuProcesses processes,
      Journal journal,
      Cluster cluster) {
    this.store = store;
    this.storages = storages;
    this.locks = locks;
    this.locker = locker;
    this.processes = processes;

    this.journal = journal;
    this.cluster = cluster;
  }

  /**
   * A disk option of a guest.
   *
   * @param digest the expected digest of the configuration; empty to skip the check
   */
  public record DriveSlot(VmId vmid, String key, Optional<String> digest) {}

  /**
   * @param to the target option, which must be free
   */
  public void give(DriveSlot from, DriveSlot to, Progress progress)
      throws IOException, InterruptedException {
    if (from.vmid().equals(to.vmid())) {
      throw new InvalidInput("VM " + to.vmid() + " already owns the disk: specify another VM");
    }
    boolean ordered = from.vmid().value() < to.vmid().value();
    try (GuestLocks.Held first = locker.lock(ordered ? from.vmid() : to.vmid());
        GuestLocks.Held second = locker.lock(ordered ? to.vmid() : from.vmid())) {
      VmConfig giver = read(from);
      VmConfig taker = read(to);
      String value =
          giver
              .get(from.key())
              .orElseThrow(
                  () ->
                      new InvalidInput(
                          "VM " + from.vmid() + " has no disk '" + Quoted.of(from.key()) + "'"));
      VolumeId disk = disk(from, giver, value);
      requirePlace(from, to, taker);
      Protection.requireOff(from.vmid(), giver, "reassign its disk '" + disk + "'");
      VmConfig without = giver.without(from.key());
      if (GuestDisks.owned(from.vmid(), without).contains(disk)) {
        throw new Refused(
            "'" + disk + "' is used by snapshots or other options of VM " + from.vmid());
      }
      storages.requireExclusive("reassign", disk, from.vmid());
      List<VolumeId> others = volumes(disk.storage(), to.vmid()).stream().map(Volume::id).toList();
      ReassignmentRecord note =
          new ReassignmentRecord(from.vmid(), from.key(), to.vmid(), to.key(), value, others);
      store.write(from.vmid(), giver); // without quorum it is refused here, at once
      Volume given;
      try (RunningOperation running = journal.begin(note.toOperation())) {
        try {
          store.write(from.vmid(), without);
          given = storages.give(disk, to.vmid());
        } catch (IOException | InvalidInput refused) {
          store.writeWithRetry(from.vmid(), giver);
          running.finish();
          throw refused;
        }
        store.writeWithRetry(to.vmid(), taker.with(to.key(), value(to.key(), value, given)));
        running.finish();
      }
      progress.line(
          "reassigned '"
              + disk
              + "' of VM "
              + from.vmid()
              + " to VM "
              + to.vmid()
              + " as "
              + to.key()
              + " ('"
              + given.id()
              + "')");
    }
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
        GuestDisks.volumeOf(note.value())
            .orElseThrow(() -> new IOException(note.value() + " is not a disk"));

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
    VmConfig config = store.read(vmid).orElse(null);
    if (config == null) {
      told.accept(
          "VM "
              + vmid
              + " is no longer on this node: run 'qm disk rescan' to find '"
              + disk.id()
              + "'");
    } else if (GuestDisks.named(config).stream().noneMatch(disk.id()::isSameAs)) {
      boolean free = config.get(key).isEmpty() && processes.find(vmid).isEmpty();
      store.write(
          vmid,
          free
              ? config.with(key, value(key, before, disk))
              : GuestDisks.withUnused(config, disk.id()));
      told.accept(
          "volume '"
              + disk.id()
              + "' is now "
              + (free ? key : "an unused disk")
              + " of VM "
              + vmid);
    }
  }

  private VmConfig read(DriveSlot place) throws IOException {
    VmConfig config = store.require(place.vmid());
    ConfigChange.requireDigest(config, place.digest());
    ConfigLock.requireUnlocked(place.vmid(), config, false);
    if (processes.find(place.vmid()).isPresent() && !place.key().matches(UNUSED)) {
      throw new Refused(
          "VM "
              + place.vmid()
              + " is running: shut it down. Only an unused disk, such as unused0, can be reassigned from or to a running VM");
    }
    return config;
  }

  private static VolumeId disk(DriveSlot from, VmConfig giver, String value) {
    VolumeId disk =
        GuestDisks.disk(from.vmid(), giver.values(), from.key())
            .orElseThrow(
                () ->
                    new InvalidInput(
                        from.key()
                            + " of VM "
                            + from.vmid()
                            + " is not a volume owned by that VM: "
                            + value));
    if (disk.isBase()) {
      throw new Refused(
          "'" + disk + "' is a template's base image and cannot be reassigned: clone the template");
    }
    return disk;
  }

  private static void requirePlace(DriveSlot from, DriveSlot to, VmConfig taker) {
    boolean unused = to.key().matches(UNUSED);
    boolean drive = to.key().matches("(ide|sata|scsi|virtio)[0-9]+") || to.key().equals(from.key());
    if (!unused && !drive) {
      throw new InvalidInput(
          from.key()
              + " cannot be reassigned as '"
              + Quoted.of(to.key())
              + "': the target must be a drive key, such as scsi1 or unused0");
    }
    if (taker.get(to.key()).isPresent() || taker.pending().concerns(to.key())) {
      throw new Refused(
          "VM "
              + to.vmid()
              + " already has a disk '"
              + to.key()
              + "': specify another key with --target-disk");
    }
    if (taker.isTemplate()) {
      throw new Refused("VM " + to.vmid() + " is a template, so its disks cannot be changed");
    }
  }

  /** The disk keeps its properties, unless it is unused. */
  private static String value(String key, String before, Volume given) {
    if (key.matches(UNUSED)) {
      return given.id().toString();
    }
    Drive drive = Drive.of(key, before).orElseThrow();
    return drive.allocated(given.id(), given.size()).toString();
  }
}
