package org.quorate.guest.disk;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Resizes, moves, reassigns and rescans the volumes of one type of guest. A {@code key} is an
 * option, such as {@code scsi0} or {@code mp0}; a {@code digest} is the expected one of the
 * configuration, or empty to skip the check.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class DiskOperations<C extends GuestConfig> {
  private final OperationKind resizeKind;
  private final GuestVolumes<C> guests;
  private final VolumeHandover<C> handover;
  protected final ConfigStore<C> store;
  protected final Storages storages;

  protected DiskOperations(
      OperationKind resizeKind, GuestVolumes<C> guests, VolumeHandover<C> handover) {
    this.resizeKind = resizeKind;
    this.guests = guests;
    this.handover = handover;
    store = guests.store();
    storages = guests.storages();
  }

  /**
   * A move to another storage or format.
   *
   * @param format of a VM's disk; empty for its current one, or the only one of the storage
   * @param delete whether to free the old volume; otherwise it is kept as unused
   * @param bytesPerSecond the bandwidth limit; 0 for none
   */
  public record Move(
      VmId vmid,
      String key,
      StorageId target,
      Optional<DiskFormat> format,
      boolean delete,
      long bytesPerSecond) {}

  /** The property {@code size} of an option that names a volume. */
  public record StatedSize(String key, VolumeId volume, Optional<String> size) {
    /** Whether another program has resized the volume. */
    boolean contradicts(Volume present) {
      return size.map(DiskSize::parse).filter(stated -> !stated.equals(present.size())).isPresent();
    }
  }

  protected abstract List<StatedSize> statedSizes(C config);

  /** The configuration with a volume updated in all current and pending options. */
  protected abstract C withVolume(C config, VolumeId old, Volume now);

  /** The volume of an option; refused if it cannot grow now. */
  protected abstract Volume growable(VmId vmid, C config, String key)
      throws IOException, InterruptedException;

  /** Grows a volume to at least this size. */
  protected abstract Volume grow(VmId vmid, String key, VolumeId id, DiskSize size)
      throws IOException, InterruptedException;

  /** Grows what the host manages inside a volume. */
  protected void growContent(VmId vmid, C config, String key, Volume grown, Progress progress)
      throws IOException, InterruptedException {}

  /** Ends what interrupted operations have left, which may change the configuration. */
  protected abstract void beforeMove(VmId vmid, Progress progress)
      throws IOException, InterruptedException;

  /** The volume to move; refused if this type cannot move it now. */
  protected abstract Volume movable(Move move, C config) throws IOException, InterruptedException;

  /**
   * Copies the volume and writes the configuration; {@link #attachCopy} does so without a writer.
   */
  protected abstract void transfer(
      Move move, C config, Volume old, RecordedVolumes<C> allocated, Progress progress)
      throws IOException, InterruptedException;

  /** Deactivates the volumes that a move has used, also after a failure. */
  protected void afterMove(VmId vmid, List<VolumeId> detached) {}

  /** The volume of an option, if it has one; refused unless the guest is this node's. */
  public final Optional<VolumeId> volume(VmId vmid, String key) throws IOException {
    return store.require(vmid).get(key).flatMap(guests::volumeIn);
  }

  protected static Volume existing(Storages storages, String key, VolumeId id) throws IOException {
    return storages
        .find(id)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "drive.volume-absent",
                    "{key}: volume '{volume}' does not exist on this node",
                    key,
                    id)));
  }

  /**
   * Grows a volume, also while its guest runs. With the present size it completes a failed resize.
   *
   * @param size the new size, {@code 40G}, or the increment, {@code +10G}; the result is rounded up
   *     to whole sectors
   */
  public final void resize(
      VmId vmid,
      String key,
      String size,
      Optional<String> digest,
      boolean ignoreLock,
      Progress progress)
      throws IOException, InterruptedException {
    boolean added = size.startsWith("+");
    DiskSize given = DiskSize.parse(added ? size.substring(1) : size);
    try (GuestLocks.Held held = guests.locker().lock(vmid)) {
      C config = guests.unlocked(vmid, digest, ignoreLock);
      Volume now = growable(vmid, config, key);
      long bytes = given.bytes() + (added ? now.size().bytes() : 0);
      DiskSize wanted = DiskSize.inSectors(bytes);
      if (wanted.compareTo(now.size()) < 0) {
        throw new InvalidInput(
            Message.of(
                "drive.shrink",
                "{key} has size {size}, and {noun}s cannot be shrunk: specify a larger size, or +SIZE",
                key,
                now.size(),
                guests.noun()));
      }
      guests.requireNoClones(List.of(now.id()));
      // Without quorum the new size could not be recorded, so fail before resizing.
      store.write(vmid, config);
      if (statedSizes(config).stream()
          .anyMatch(one -> one.key().equals(key) && one.contradicts(now))) {
        storages.changeTracking().resized(vmid, key, now.id());
      } else {
        storages.changeTracking().growing(vmid, key, now.id(), now.size().bytes());
      }
      Operation record =
          resizeKind
              .of(vmid + "." + UUID.randomUUID())
              .with("vmid", vmid)
              .with("disk", key)
              .with("volume", now.id())
              .with("size", wanted);
      try (TrackedOperation tracked = guests.context().journal().track(record)) {
        resizeLocked(vmid, config, key, now.id(), wanted, progress);
      }
    }
  }

  private void resizeLocked(
      VmId vmid, C config, String key, VolumeId id, DiskSize size, Progress progress)
      throws IOException, InterruptedException {
    Volume grown = grow(vmid, key, id, size);
    store.write(vmid, withVolume(config, id, grown));
    growContent(vmid, config, key, grown, progress);
    progress.line(key + ": resized '" + id + "' to " + grown.size());
  }

  /**
   * Completes an interrupted resize. It uses the recorded size, because a request of the dead
   * daemon may still take effect, and QEMU would shrink the disk again to a size read before that.
   */
  public final Outcome recoverResize(Operation record, Progress progress)
      throws IOException, InterruptedException {
    String key = record.detail("disk");
    VolumeId id = VolumeId.parse(record.detail("volume"));
    DiskSize size = DiskSize.parse(record.detail("size"));
    return guests.recover(
        record,
        (vmid, config) -> {
          if (statedSizes(config).stream()
              .noneMatch(one -> one.key().equals(key) && one.volume().isSameAs(id))) {
            return;
          }
          Volume now = growable(vmid, config, key);
          try {
            resizeLocked(vmid, config, key, id, size, progress);
          } catch (IOException | InvalidInput failed) { // such as a full storage: no retry
            store.write(vmid, withVolume(config, now.id(), existing(storages, key, id)));
            progress.warn(
                "cannot resize " + key + " to " + size + ": " + ErrorText.describe(failed));
          }
        });
  }

  /** Moves a volume. The old one is freed only after the configuration names a durable copy. */
  public final void move(Move move, Optional<String> digest, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = move.vmid();
    try (GuestLocks.Held held = guests.locker().lock(vmid)) {
      beforeMove(vmid, progress);
      C config = guests.unlocked(vmid, digest, false);
      Volume old = movable(move, config);
      if (move.delete()) {
        requireFreeable(vmid, config, move.key(), old.id());
      }
      store.write(vmid, config); // without quorum it is refused here, before the copy
      boolean borrowed = old.id().isBorrowedBy(vmid);
      RecordedVolumes<C> allocated = guests.record(vmid);
      boolean done = false;
      try {
        allocated.replace(move.delete() ? List.of(old.id()) : List.of());
        transfer(move, config, old, allocated, progress);
        done = true;
      } finally {
        if (!done) {
          allocated.undoEvenIfCancelled();
        }
        afterMove(vmid, done && borrowed ? List.of(old.id()) : List.of());
      }
      allocated.keepAndFree(progress);
      if (borrowed) {
        progress.line(
            move.key() + ": '" + old.id() + "' belongs to another VMID and is only detached");
      }
    }
  }

  private void requireFreeable(VmId vmid, C config, String key, VolumeId old) throws IOException {
    if (!old.owner().equals(Optional.of(vmid))) {
      throw new Refused(
          Message.of(
              "drive.move.not-owned",
              "cannot delete '{volume}' after the move: it is managed on its storage server, or is not owned by {guest}. Move it without --delete",
              old,
              guests.label(vmid)));
    }
    for (String name : config.snapshots()) {
      if (guests.attached(config.snapshot(name).orElseThrow()).stream().anyMatch(old::isSameAs)) {
        throw new Refused(
            Message.of(
                "drive.move.snapshots",
                "{key} is used by snapshots: delete them first, or move it without --delete",
                key));
      }
    }
    ProtectionOption.requireOff(
        vmid,
        config,
        Message.of("guest.protected.remove", "remove its {noun} '{volume}'", guests.noun(), old));
    guests.requireNoClones(List.of(old));
    storages.requireExclusive(VolumeAction.FREE, old, vmid);
  }

  /** Writes the configuration with a durable copy in place of the old volume. */
  protected final void attachCopy(
      Move move, C config, VolumeId old, Volume copy, RecordedVolumes<C> allocated)
      throws IOException, InterruptedException {
    Volume fresh = copy;
    if (config.isTemplate() && old.isBase() && storages.links(move.target())) {
      fresh = allocated.create(claim -> storages.toBase(copy.id(), claim));
    }
    C moved = withVolume(config, old, fresh);
    allocated.name(keeps(move, old) ? guests.withUnused(moved, old) : moved, config);
  }

  /** Whether the old volume stays in the configuration, as unused. */
  protected static boolean keeps(Move move, VolumeId old) {
    return !move.delete() && !old.isBorrowedBy(move.vmid());
  }

  /** Reassigns a volume to a free option of another guest of this node. */
  public final void give(DriveSlot from, DriveSlot to, Progress progress)
      throws IOException, InterruptedException {
    handover.give(from, to, progress);
  }

  /**
   * Adds unreferenced volumes as unused, and updates the sizes.
   *
   * @param vmid empty for all of this node's guests of the type
   * @param byName the guests that also get the volumes which only have their ID
   */
  public final void rescan(
      Optional<VmId> vmid, Predicate<VmId> byName, boolean dryRun, Progress progress)
      throws IOException, InterruptedException {
    if (vmid.isPresent()) {
      new VolumeRescan<>(guests, this, byName).one(vmid.get(), dryRun, progress);
    } else {
      new VolumeRescan<>(guests, this, byName).all(dryRun, progress);
    }
  }
}
