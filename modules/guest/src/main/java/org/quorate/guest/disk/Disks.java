package org.quorate.guest.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.diskmove.Switchover;
import org.quorate.guest.hotplug.qmp.DeviceUpdater;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.ActiveVolumes;
import org.quorate.guest.volume.BorrowedVolumes;
import org.quorate.guest.volume.CopyLimit;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.NewDisks;
import org.quorate.guest.volume.OpenVolumes;
import org.quorate.guest.volume.Protection;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Resizes and moves a guest's existing disks. */
public final class Disks {
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final Reassignment reassignment;
  private final ActiveVolumes activeVolumes;
  private final DiskCopy diskCopy;
  private final GuestDisks guestDisks;
  private final NewDisks.Factory newDisksFactory;
  private final DiskMove.Factory diskMoveFactory;
  private final DiskCopy copies;
  private final long bytesPerSecond;

  public Disks(
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      Reassignment reassignment,
      ActiveVolumes activeVolumes,
      DiskCopy diskCopy,
      GuestDisks guestDisks,
      NewDisks.Factory newDisksFactory,
      DiskMove.Factory diskMoveFactory) {
    this(
        store,
        storages,
        locker,
        processes,
        reassignment,
        activeVolumes,
        diskCopy,
        guestDisks,
        newDisksFactory,
        diskMoveFactory,
        0);
  }

  private Disks(
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      Reassignment reassignment,
      ActiveVolumes activeVolumes,
      DiskCopy diskCopy,
      GuestDisks guestDisks,
      NewDisks.Factory newDisksFactory,
      DiskMove.Factory diskMoveFactory,
      long bytesPerSecond) {
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.processes = processes;
    this.reassignment = reassignment;
    this.activeVolumes = activeVolumes;
    this.diskCopy = diskCopy;
    this.guestDisks = guestDisks;
    this.newDisksFactory = newDisksFactory;
    this.diskMoveFactory = diskMoveFactory;

    this.bytesPerSecond = bytesPerSecond;
    this.copies = diskCopy.limitedTo(bytesPerSecond);
  }

  /** A copy with a bandwidth limit in bytes per second; 0 for no limit. */
  public Disks limited(long atMost) {
    return new Disks(
        store,
        storages,
        locker,
        processes,
        reassignment,
        activeVolumes,
        diskCopy,
        guestDisks,
        newDisksFactory,
        diskMoveFactory,
        atMost);
  }

  /**
   * Moves a disk to another storage or converts its format, also while its guest runs.
   *
   * @param key its option, {@code scsi0}
   * @param format empty for its current format, or the only one that the storage supports
   * @param delete whether to free the old volume; otherwise it is kept as unused
   * @param digest the expected digest of the configuration; empty to skip the check
   */
  public void move(
      VmId vmid,
      String key,
      StorageId target,
      Optional<DiskFormat> format,
      boolean delete,
      Optional<String> digest,
      Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      boolean running = processes.findUnlessEnded(vmid).isPresent();
      if (running) {
        diskMoveFactory.resolveInterrupted(vmid, progress::line);
      }
      VmConfig config = store.require(vmid);
      ConfigChange.requireDigest(config, digest);
      ConfigLock.requireUnlocked(vmid, config, false);
      Drive drive = drive(vmid, config, key);
      Volume old = existing(key, volume(drive));
      boolean template = config.isTemplate();
      requireMovable(drive, old, target, format, template);
      if (delete && old.id().owner().filter(vmid::equals).isEmpty()) {
        throw new Refused(
            "cannot delete '"
                + old.id()
                + "' after the move: it is managed on its storage server, or is not owned by VM "
                + vmid
                + ". Move it without --delete");
      }
      if (delete && isInSnapshot(config, old.id())) {
        throw new Refused(
            key + " is used by snapshots: delete them first, or move it without --delete");
      }
      if (delete) {
        Protection.requireRemovable(vmid, config, List.of(old.id()));
        guestDisks.requireNoDependents(List.of(old.id()));
        storages.requireExclusive("free", old.id(), vmid);
      }
      if (running) {
        requireMovableNow(vmid, drive, delete);
      }
      boolean borrowed = BorrowedVolumes.isBorrowed(vmid, old.id());
      MoveRequest request = new MoveRequest(target, format, delete);
      NewDisks allocated = newDisksFactory.of(vmid);
      boolean done = false;
      try {
        allocated.replace(delete ? List.of(old.id()) : List.of());
        if (running) {
          moveNow(
              vmid, config, diskMoveFactory.create(vmid, drive, progress), old, request, allocated);
        } else {
          Volume fresh =
              copies.copy(
                  key, old.id(), Optional.empty(), vmid, target, format, allocated::add, progress);
          if (template && old.id().isBase() && storages.links(target)) {
            allocated.add(fresh.id().asBase());
            fresh = storages.toBase(fresh.id());
          }
          VmConfig moved = renamed(config, old.id(), fresh);
          allocated.name(
              delete || borrowed ? moved : GuestDisks.withUnused(moved, old.id()), config);
        }
        done = true;
      } finally {
        if (!done) {
          allocated.undo();
        }
        activeVolumes.release(vmid);
      }
      allocated.keepAndFree(progress);
      if (borrowed) {
        activeVolumes.release(vmid, List.of(old.id()));
        progress.line(key + ": '" + old.id() + "' belongs to another VMID and is only detached");
      }
    }
  }

  /** As {@link Reassignment#give}. */
  public void give(Reassignment.DriveSlot from, Reassignment.DriveSlot to, Progress progress)
      throws IOException, InterruptedException {
    reassignment.give(from, to, progress);
  }

  /** The target storage and format of a move, and whether to free the old volume. */
  private record MoveRequest(StorageId target, Optional<DiskFormat> format, boolean delete) {}

  /** The configuration is written while both volumes are in sync, so either one is valid. */
  private void moveNow(
      VmId vmid,
      VmConfig config,
      DiskMove move,
      Volume old,
      MoveRequest request,
      NewDisks allocated)
      throws IOException, InterruptedException {
    Volume fresh = move.copy(old, request.target(), request.format(), bytesPerSecond, allocated);
    VmConfig moved = renamed(config, old.id(), fresh);
    Switchover end =
        move.run(Switchover.NAME, GuestDisks.withUnused(moved, old.id()), () -> config);
    if (end == Switchover.STAYED) {
      throw new IOException(move.reason());
    }
    allocated.mayBeNamed();
    if (end == Switchover.LATER) {
      throw new IOException(
          move.reason()
              + "; the VM writes to both volumes until this node can finish the disk move");
    }
    if (request.delete() || BorrowedVolumes.isBorrowed(vmid, old.id())) {
      store.write(vmid, moved);
    }
  }

  private void requireMovableNow(VmId vmid, Drive drive, boolean delete)
      throws IOException, InterruptedException {
    if (!drive.bus().isVisibleToGuest()) {
      throw new Refused(drive.key() + " can only be moved while VM " + vmid + " is shut down");
    }
    Optional<String> mismatch =
        delete ? new OpenVolumes(storages, processes).mismatch(vmid, drive) : Optional.empty();
    if (mismatch.isPresent()) {
      throw new Refused("cannot move the disk with --delete: " + mismatch.get());
    }
  }

  private static void requireMovable(
      Drive drive, Volume old, StorageId target, Optional<DiskFormat> format, boolean template) {
    format.ifPresent(drive::requireFormat);
    // The move turns a linked clone into a full disk, and a base volume into an ordinary one.
    boolean whole = old.id().origin().isEmpty() && (template || !old.id().isBase());
    if (whole && target.equals(old.id().storage()) && format.orElse(old.format()) == old.format()) {
      throw new InvalidInput(
          drive.key() + " is already on '" + target + "': specify another storage or format");
    }
  }

  private static boolean isInSnapshot(VmConfig config, VolumeId volume) {
    return config.snapshots().stream()
        .flatMap(name -> config.snapshot(name).stream())
        .flatMap(values -> values.entrySet().stream())
        .flatMap(option -> GuestDisks.drive(option.getKey(), option.getValue()).stream())
        .anyMatch(drive -> drive.volume().filter(volume::equals).isPresent());
  }

  /**
   * Grows a disk, also while its guest runs.
   *
   * @param key its option, {@code scsi0}
   * @param size the new size, {@code 40G}, or the increment, {@code +10G}
   * @param digest the expected digest of the configuration; empty to skip the check
   */
  public void resize(
      VmId vmid,
      String key,
      String size,
      Optional<String> digest,
      boolean ignoreLock,
      Progress progress)
      throws IOException, InterruptedException {
    boolean added = size.startsWith("+");
    DiskSize given = DiskSize.parse(added ? size.substring(1) : size);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigChange.requireDigest(config, digest);
      ConfigLock.requireUnlocked(vmid, config, ignoreLock);
      VolumeId id = growing(vmid, config, key);
      Volume now = existing(key, id);
      DiskSize wanted = added ? new DiskSize(now.size().bytes() + given.bytes()) : given;
      if (wanted.compareTo(now.size()) < 0) {
        throw new InvalidInput(
            key
                + " has size "
                + now.size()
                + ", and disks cannot be shrunk: specify a larger size, or +SIZE");
      }
      guestDisks.requireNoDependents(List.of(id));
      if (processes.findUnlessEnded(vmid).isPresent()) {
        Drive.of(key, config.get(key).orElse(""))
            .ifPresent(drive -> DiskMove.requireKept(drive, "resize it"));
      }
      // Without quorum the new size could not be recorded, so fail before resizing.
      store.write(vmid, config);
      Volume grown = grown(vmid, key, now, wanted);
      store.write(vmid, renamed(config, id, grown));
      progress.line(key + ": resized '" + id + "' to " + grown.size());
    }
  }

  private Volume grown(VmId vmid, String key, Volume now, DiskSize wanted)
      throws IOException, InterruptedException {
    boolean running = processes.find(vmid).isPresent();
    Volume grown = storages.grow(now.id(), wanted, running);
    if (running) {
      try (QmpClient qmp = processes.qmp(vmid)) {
        new DeviceUpdater(qmp).size(key, grown.size().bytes());
      }
    }
    return grown;
  }

  /** The configuration with a volume updated in all current and pending options. */
  public static VmConfig renamed(VmConfig config, VolumeId old, Volume now) {
    VmConfig changed = config;
    for (Map.Entry<String, String> option : config.values().entrySet()) {
      String value = renamed(option, old, now);
      changed = value.equals(option.getValue()) ? changed : changed.with(option.getKey(), value);
    }
    PendingChanges pending = config.pending();
    for (Map.Entry<String, String> option : config.pending().values().entrySet()) {
      pending = pending.with(option.getKey(), renamed(option, old, now));
    }
    return pending.equals(config.pending()) ? changed : changed.withPending(pending);
  }

  private static String renamed(Map.Entry<String, String> option, VolumeId old, Volume now) {
    return GuestDisks.drive(option.getKey(), option.getValue())
        .filter(drive -> drive.volume().filter(old::equals).isPresent())
        .map(drive -> drive.allocated(now.id(), now.size()).toString())
        .orElse(option.getValue());
  }

  private static VolumeId growing(VmId vmid, VmConfig config, String key) {
    Drive drive = drive(vmid, config, key);
    if (!drive.bus().isVisibleToGuest()) {
      throw new InvalidInput(key + " has a fixed size and cannot be resized");
    }
    return volume(drive);
  }

  private static Drive drive(VmId vmid, VmConfig config, String key) {
    String value =
        config
            .get(key)
            .orElseThrow(
                () -> new InvalidInput("VM " + vmid + " has no disk '" + Quoted.of(key) + "'"));
    return Drive.of(key, value)
        .filter(drive -> !drive.cdrom())
        .orElseThrow(() -> new InvalidInput("'" + Quoted.of(key) + "' is not a disk"));
  }

  private static VolumeId volume(Drive drive) {
    return drive
        .volume()
        .orElseThrow(() -> new InvalidInput(drive.key() + " is a host device, not a volume"));
  }

  private Volume existing(String key, VolumeId id) throws IOException {
    return storages
        .find(id)
        .orElseThrow(() -> new Refused(key + ": volume '" + id + "' does not exist on this node"));
  }

  /**
   * Converts a template's base volumes to ordinary, writable disks.
   *
   * @param renamed receives them
   * @return the updated configuration
   * @throws Refused if linked clones depend on one; nothing was changed
   */
  public VmConfig fromTemplate(VmId vmid, VmConfig config, List<VolumeId> renamed)
      throws IOException {
    List<VolumeId> bases =
        GuestDisks.owned(vmid, config).stream().filter(VolumeId::isBase).sorted().toList();
    guestDisks.requireNoDependents(bases);
    VmConfig changed = config;
    for (VolumeId base : bases) {
      Volume disk = storages.toDisk(base);
      renamed.add(disk.id());
      changed = renamed(changed, base, disk);
    }
    return changed;
  }

  /**
   * The bandwidth limit for copies between storages, from their settings and the cluster's.
   *
   * @param work {@code clone}, {@code move} or {@code restore}
   * @param datacenter the text of datacenter.cfg
   * @return bytes per second; 0 for no limit
   */
  public long copyLimit(String work, Collection<StorageId> involved, String datacenter)
      throws IOException {
    List<StorageDefinition> known = new ArrayList<>();
    for (StorageId storage : involved) {
      storages.config().storage(storage).ifPresent(known::add);
    }
    return CopyLimit.of(work, known, datacenter);
  }

  /** The storages that moving a disk reads from and writes to. */
  public Set<StorageId> involvedStorages(VmId vmid, String disk, StorageId storage)
      throws IOException {
    Set<StorageId> involved = new HashSet<>(Set.of(storage));
    Drive.in(store.require(vmid).values()).stream()
        .filter(drive -> drive.key().equals(disk))
        .flatMap(drive -> drive.volume().stream())
        .forEach(volume -> involved.add(volume.storage()));
    return involved;
  }
}
