package org.quorate.vm.disk;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.blocks.Bitmaps;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.disk.DiskOperations;
import org.quorate.guest.moving.records.MigrationDiskRecords.Move;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.diskmove.Switchover;
import org.quorate.vm.hotplug.qmp.DeviceUpdater;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ActiveVolumes;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.OpenVolumes;
import org.quorate.vm.volume.QemuVolumes;

/** The {@link DiskOperations} of VMs, which also move the disks of a running VM. */
public final class Disks extends DiskOperations<VmConfig> {
  /** The subject is {@code VMID.UNIQUE}. */
  public static final OperationKind RESIZE = OperationKind.persistent("disk-resize", "growing");

  private final QemuVolumes vms;
  private final QemuProcesses processes;
  private final ActiveVolumes activeVolumes;
  private final DiskCopy diskCopy;
  private final DiskMove.Factory diskMoveFactory;

  public Disks(
      QemuVolumes vms,
      Reassignment reassignment,
      ActiveVolumes activeVolumes,
      DiskCopy diskCopy,
      DiskMove.Factory diskMoveFactory) {
    super(RESIZE, vms, reassignment);
    this.vms = vms;
    this.processes = vms.processes();
    this.activeVolumes = activeVolumes;
    this.diskCopy = diskCopy;
    this.diskMoveFactory = diskMoveFactory;
  }

  /** A {@link Move} without a bandwidth limit. */
  public void move(
      VmId vmid,
      String key,
      StorageId target,
      Optional<DiskFormat> format,
      boolean delete,
      Optional<String> digest,
      Progress progress)
      throws IOException, InterruptedException {
    move(new Move(vmid, key, target, format, delete, 0), digest, progress);
  }

  @Override
  protected void beforeMove(VmId vmid, Progress progress) throws IOException, InterruptedException {
    if (vms.isRunning(vmid)) {
      diskMoveFactory.resolveInterrupted(vmid, progress::line);
    }
  }

  @Override
  protected Volume movable(Move move, VmConfig config) throws IOException, InterruptedException {
    Drive drive = drive(move.vmid(), config, move.key());
    Volume old = existing(storages, move.key(), volumeOf(drive));
    requireMovable(drive, old, move.target(), move.format(), config.isTemplate());
    if (vms.isRunning(move.vmid())) {
      requireMovableNow(move.vmid(), drive, move.delete());
    }
    return old;
  }

  @Override
  protected void transfer(
      Move move,
      VmConfig config,
      Volume old,
      RecordedVolumes<VmConfig> allocated,
      Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = move.vmid();
    DiskFormat format = move.format().orElse(storages.format(move.target(), old.format()));
    if (!vms.isRunning(vmid)) {
      Volume copy =
          diskCopy
              .limitedTo(move.bytesPerSecond())
              .copy(
                  move.key(),
                  old.id(),
                  Optional.empty(),
                  vmid,
                  move.target(),
                  Optional.of(format),
                  allocated,
                  progress);
      attachCopy(move, config, old.id(), copy, allocated);
      return;
    }
    DiskMove mirror = diskMoveFactory.create(vmid, drive(vmid, config, move.key()), progress);
    Volume copy = mirror.copy(old, move.target(), format, move.bytesPerSecond(), allocated);
    // The configuration is written while both volumes are in sync, so either one is valid.
    VmConfig moved = renamed(config, old.id(), copy);
    Switchover end =
        mirror.run(
            Switchover.FLUSH,
            ConfiguredDisks.withUnused(moved, old.id()),
            () -> config,
            allocated::requireIntact);
    if (end == Switchover.STAYED) {
      throw new IOException(mirror.reason());
    }
    allocated.mayBeNamed();
    if (end == Switchover.LATER) {
      throw new IOException(
          mirror.reason()
              + "; the VM writes to both volumes until this node can finish the disk move");
    }
    if (!keeps(move, old.id())) {
      store.write(vmid, moved);
    }
  }

  @Override
  protected void afterMove(VmId vmid, List<VolumeId> detached) {
    activeVolumes.release(vmid);
    activeVolumes.release(vmid, detached);
  }

  private void requireMovableNow(VmId vmid, Drive drive, boolean delete)
      throws IOException, InterruptedException {
    if (!drive.bus().isVisibleToGuest()) {
      throw new Refused(
          Message.of(
              "drive.move.running",
              "{key} can only be moved while VM {vmid} is shut down",
              drive.key(),
              vmid));
    }
    Optional<Message> mismatch =
        delete ? new OpenVolumes(storages, processes).mismatch(vmid, drive) : Optional.empty();
    if (mismatch.isPresent()) {
      throw new Refused(
          Message.of(
              "drive.move.mismatch",
              "cannot move the disk with --delete: {mismatch}",
              mismatch.get()));
    }
  }

  private static void requireMovable(
      Drive drive, Volume old, StorageId target, Optional<DiskFormat> format, boolean template) {
    format.ifPresent(drive::requireFormat);
    // The move turns a linked clone into a full disk, and a base volume into an ordinary one.
    boolean whole = old.id().origin().isEmpty() && (template || !old.id().isBase());
    if (whole && target.equals(old.id().storage()) && format.orElse(old.format()) == old.format()) {
      throw new InvalidInput(
          Message.of(
              "drive.move.same-storage",
              "{key} is already on '{target}': specify another storage or format",
              drive.key(),
              target));
    }
  }

  @Override
  protected Volume growable(VmId vmid, VmConfig config, String key) throws IOException {
    Drive drive = drive(vmid, config, key);
    if (!drive.bus().isVisibleToGuest()) {
      throw new InvalidInput(
          Message.of("drive.fixed-size", "{key} has a fixed size and cannot be resized", key));
    }
    if (vms.isRunning(vmid)) {
      DiskMove.requireKept(drive, Message.of("drive.action.resize", "resize it"));
    }
    return existing(storages, key, volumeOf(drive));
  }

  @Override
  protected Volume grow(VmId vmid, String key, VolumeId id, DiskSize size)
      throws IOException, InterruptedException {
    boolean running = vms.isRunning(vmid);
    Volume grown = storages.grow(id, size, running);
    if (running) {
      BlockLayer blocks = processes.blocks(vmid);
      new Bitmaps(blocks).removeInconsistent(blocks.own(key));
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
    return ConfiguredDisks.drive(option.getKey(), option.getValue())
        .filter(drive -> drive.volume().filter(old::isSameAs).isPresent())
        .map(drive -> drive.allocated(now.id(), now.size()).toString())
        .orElse(option.getValue());
  }

  @Override
  protected VmConfig withVolume(VmConfig config, VolumeId old, Volume now) {
    return renamed(config, old, now);
  }

  @Override
  protected List<StatedSize> statedSizes(VmConfig config) {
    return Drive.in(config.values()).stream()
        .filter(drive -> !drive.isSeed() && drive.volume().flatMap(VolumeId::owner).isPresent())
        .map(drive -> new StatedSize(drive.key(), volumeOf(drive), drive.properties().get("size")))
        .toList();
  }

  static String value(VmId vmid, VmConfig config, String key) {
    return config
        .get(key)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "drive.missing", "VM {vmid} has no disk '{key}'", vmid, Quoted.of(key))));
  }

  private static Drive drive(VmId vmid, VmConfig config, String key) {
    return Drive.of(key, value(vmid, config, key))
        .filter(drive -> !drive.cdrom())
        .orElseThrow(() ->
            new InvalidInput(
                Message.of("drive.not-disk", "'{key}' is not a disk", Quoted.of(key))));
  }

  private static VolumeId volumeOf(Drive drive) {
    return drive
        .volume()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "drive.host-device", "{key} is a host device, not a volume", drive.key())));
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
        ConfiguredDisks.owned(vmid, config).stream().filter(VolumeId::isBase).sorted().toList();
    vms.requireNoClones(bases);
    VmConfig changed = config;
    for (VolumeId base : bases) {
      Volume disk = storages.toDisk(base);
      renamed.add(disk.id());
      changed = renamed(changed, base, disk);
    }
    return changed;
  }
}
