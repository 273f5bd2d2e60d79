package org.quorate.guest.disk;

import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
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
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Reassigns a disk to another VM of this node. */
public final class Reassignment extends VolumeHandover<VmConfig> {
  private static final String UNUSED = "unused[0-9]{1,3}";

  private final VmConfigStore store;
  private final GuestLocker locker;
  private final QemuProcesses processes;

  public Reassignment(
      VmConfigStore store,
      Storages storages,
      GuestLocks locks,
      GuestLocker locker,
      QemuProcesses processes,
      Journal journal,
      Cluster cluster) {
    super(ReassignmentRecord.KIND, store, storages, locks, journal, cluster);
    this.store = store;
    this.locker = locker;
    this.processes = processes;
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
      handOver(from, giver, without, to, taker, disk, progress);
    }
  }

  @Override
  protected VmConfig with(VmConfig config, String key, String before, Volume given) {
    return config.with(key, value(key, before, given));
  }

  @Override
  protected VmConfig withUnused(VmConfig config, VolumeId volume) {
    return GuestDisks.withUnused(config, volume);
  }

  @Override
  protected Collection<VolumeId> named(VmConfig config) {
    return GuestDisks.named(config);
  }

  @Override
  protected Optional<VolumeId> volumeOf(String value) {
    return GuestDisks.volumeOf(value);
  }

  @Override
  protected boolean isRunning(VmId vmid) throws IOException {
    return processes.find(vmid).isPresent();
  }

  private VmConfig read(DriveSlot place) throws IOException {
    VmConfig config = store.require(place.vmid());
    ConfigChange.requireDigest(config, place.digest());
    ConfigLock.requireUnlocked(place.vmid(), config, false);
    if (processes.findUnlessEnded(place.vmid()).isPresent() && !place.key().matches(UNUSED)) {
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
