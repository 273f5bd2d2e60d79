package org.quorate.vm.importing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeName;
import org.quorate.storage.image.FileRange;
import org.quorate.storage.image.ForeignImage;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.volume.ActiveVolumes;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.NewDisks;

/** Imports disk images into a guest. */
public final class DiskImport {
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final ActiveVolumes activeVolumes;
  private final DiskCopy diskCopy;
  private final VolumeAllocator allocator;
  private final NewDisks.Factory newDisksFactory;

  public DiskImport(
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      ActiveVolumes activeVolumes,
      DiskCopy diskCopy,
      VolumeAllocator allocator,
      NewDisks.Factory newDisksFactory) {
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.activeVolumes = activeVolumes;
    this.diskCopy = diskCopy;
    this.allocator = allocator;
    this.newDisksFactory = newDisksFactory;
  }

  /**
   * Copies an image into a new disk, which is added to the guest as unused.
   *
   * @param format empty for the target's default
   * @return the disk's option
   */
  public String take(
      VmId vmid, Path file, StorageId target, Optional<DiskFormat> format, Progress progress)
      throws IOException, InterruptedException {
    storages.requireComplete(file);
    try (FileRange open = FileRange.open(file)) {
      return take(vmid, ForeignImage.of(open), target, format, progress);
    }
  }

  public String take(
      VmId vmid,
      ForeignImage image,
      StorageId target,
      Optional<DiskFormat> format,
      Progress progress)
      throws IOException, InterruptedException {
    warnIfMisnamed(image, progress);
    DiskSize size = image.size();
    image.requireComplete();
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);

      DiskFormat wanted = format.isPresent() ? format.get() : storages.defaultFormat(target);
      NewDisks fresh = newDisksFactory.of(vmid);
      boolean done = false;
      try {
        Volume made = allocator.allocate(target, vmid, wanted, size, fresh, progress);
        progress.line(
            "importing disk '" + image.label() + "' to VM " + vmid + " as '" + made.id() + "'");
        diskCopy.fill("the image", image, made, progress);
        VmConfig with = ConfiguredDisks.withUnused(config, made.id());
        fresh.name(with, config);
        done = true;
        fresh.keep();
        String key = key(with, made.id());
        progress.line(
            key + ": successfully imported disk '" + made.id() + "'; attach it with 'qm set'");
        return key;
      } finally {
        if (!done) {
          fresh.undo();
        }
        activeVolumes.release(vmid);
      }
    }
  }

  /**
   * Copies a disk that has no writer.
   *
   * @param to the name of the copy, which determines its owner
   */
  public Volume copy(VolumeId from, VolumeId to, Progress progress)
      throws IOException, InterruptedException {
    VmId owner =
        to.owner()
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "disk-import.invalid-name",
                        "'{name}' is not a valid disk name: use vm-ID-NAME, with the ID of a guest",
                        to)));
    Volume source =
        storages
            .find(from)
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "disk-import.not-on-node",
                        "volume '{volume}' does not exist on this node",
                        from)));
    String name = to.name().replaceFirst(".*/", "");
    DiskFormat format =
        name.matches(".*\\.(raw|qcow2)")
            ? DiskFormat.parse(name.replaceFirst(".*\\.", ""))
            : storages.format(to.storage(), source.format());
    String own = VolumeName.of(owner, name);
    List<VolumeId> written = List.of(storages.idOf(to.storage(), owner, own, format));
    VolumeReservations reservations = storages.reservations();
    try (VolumeReservations.Hold read = reservations.holdToRead(CurrentTask.upid(), List.of(from));
        VolumeReservations.Hold held = reservations.hold(CurrentTask.upid(), written)) {
      return fill(
          from, storages.create(to.storage(), owner, own, format, source.size()), owner, progress);
    }
  }

  private Volume fill(VolumeId from, Volume made, VmId owner, Progress progress)
      throws IOException, InterruptedException {
    boolean done = false;
    try {
      List<String> image = storages.open(from).arguments();
      diskCopy.fill(from.toString(), image, made, progress);
      progress.line("copied '" + from + "' to '" + made.id() + "', " + made.size());
      done = true;
      return made;
    } finally {
      if (!done) {
        storages.freeReplaced(made.id(), owner);
      }
      activeVolumes.release(owner, List.of(made.id(), from));
    }
  }

  private static String key(VmConfig config, VolumeId volume) {
    return config.values().entrySet().stream()
        .filter(option -> option.getKey().startsWith("unused"))
        .filter(option -> option.getValue().equals(volume.toString()))
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  static void warnIfMisnamed(ForeignImage image, Progress progress) throws IOException {
    if (image.looksMisnamed()) {
      progress.line(
          ("WARN: '%s' is copied as a raw image, but begins with a qcow2 header: if it is a"
                  + " qcow2 image, give it the extension .qcow2")
              .formatted(image.label()));
    }
  }
}
