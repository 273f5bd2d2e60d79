package org.quorate.guest;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.guest.config.Drive;
import org.quorate.guest.files.GuestLocks;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.Content;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.ForeignImage;

/**
 * Fills a new disk from the source in its {@code import-from}: an import volume, a file of the
 * host, or another disk. Whether the caller may read the source is decided before, by the API.
 */
record ImportSources(Workplace at) {
  /** Refuses what {@link #copy} would refuse at once, without changing anything. */
  void check(Drive drive) throws IOException {
    String source = drive.importFrom().orElseThrow();
    if (!drive.isImport()) {
      throw new InvalidInput(
          "%s: import-from needs a new disk of size 0: use STORAGE:0,import-from=%s"
              .formatted(drive.key(), source));
    }
    if (image(drive).isEmpty()) {
      requireStopped(drive, users(disk(drive).id()));
    }
  }

  /**
   * Allocates the drive's disk and copies the source into it. Call with the guest's lock held.
   *
   * @param allocated takes the new volume, also when the copy fails
   */
  Volume copy(VmId vmid, Drive drive, NewDisks.Taker allocated, Progress progress)
      throws IOException, InterruptedException {
    Optional<ForeignImage> foreign = image(drive);
    if (foreign.isPresent()) {
      ForeignImage image = foreign.get();
      DiskImport.warnIfMisnamed(image, progress);
      Closeable nothing = () -> {};
      var source = new DiskCopy.Source(image.arguments(), image.size(), nothing);
      return fill(vmid, drive, source, image.nearestFormat(), allocated, progress);
    }
    List<GuestLocks.Held> locks = new ArrayList<>();
    try {
      // The locks keep these guests from starting or leaving the node during the copy.
      SortedSet<VmId> users = users(disk(drive).id());
      requireStopped(drive, users);
      for (VmId user : users) {
        if (!user.equals(vmid)) {
          locks.add(at.lock(user));
        }
      }
      requireStopped(drive, users);
      Volume disk = disk(drive);
      try (DiskCopy.Source source = new DiskCopy(at).open(disk, Optional.empty())) {
        return fill(vmid, drive, source, disk.format(), allocated, progress);
      }
    } finally {
      locks.forEach(GuestLocks.Held::close);
    }
  }

  private Volume fill(
      VmId vmid,
      Drive drive,
      DiskCopy.Source source,
      DiskFormat nearest,
      NewDisks.Taker allocated,
      Progress progress)
      throws IOException, InterruptedException {
    Drive.NewDisk wanted = drive.newDisk().orElseThrow();
    String from = drive.importFrom().orElseThrow();
    DiskSize size = source.size();
    if (drive.bus() == Drive.Bus.EFIDISK && size.compareTo(wanted.size()) < 0) {
      throw new InvalidInput(
          "%s: '%s' has %s, but these EFI variables need %s: give the efitype of the source"
              .formatted(drive.key(), from, size, wanted.size()));
    }
    DiskFormat format =
        drive.bus() == Drive.Bus.TPMSTATE || drive.properties().get("format").isPresent()
            ? wanted.format()
            : at.storages().format(wanted.storage(), nearest);
    Volume made = new GuestDisks(at).allocate(wanted.storage(), vmid, format, size, progress);
    allocated.add(made.id());
    progress.line(drive.key() + ": importing '" + from + "' to '" + made.id() + "', " + size);
    new DiskCopy(at).fill(drive.key(), source.arguments(), made, progress);
    return made;
  }

  /** Empty if the source is a disk on a storage. */
  private Optional<ForeignImage> image(Drive drive) throws IOException {
    String source = drive.importFrom().orElseThrow();
    if (source.startsWith("/")) {
      return Optional.of(ForeignImage.of(Path.of(source)));
    }
    VolumeId volume = VolumeId.parse(source);
    if (volume.content() != Content.IMPORT && volume.content() != Content.IMAGES) {
      throw new InvalidInput(
          "%s: cannot import from '%s', which has content type '%s': use a disk or a volume of content type 'import'"
              .formatted(drive.key(), volume, volume.content().word()));
    }
    return volume.content() == Content.IMPORT
        ? Optional.of(at.storages().files(volume.storage()).importImage(volume))
        : Optional.empty();
  }

  private Volume disk(Drive drive) throws IOException {
    VolumeId id = VolumeId.parse(drive.importFrom().orElseThrow());
    at.storages().requireImages(id.storage());
    at.storages().requireNoBaseOfStorage(id);
    return at.storages()
        .find(id)
        .orElseThrow(() -> new InvalidInput(drive.key() + ": volume '" + id + "' does not exist"));
  }

  /** The guests that could write to a disk. A template's disk does not change. */
  private SortedSet<VmId> users(VolumeId disk) throws IOException {
    SortedSet<VmId> users = new TreeSet<>();
    if (!disk.isBase()) {
      at.storages().usage().of(disk).forEach(reference -> users.add(reference.guest()));
    }
    return users;
  }

  private void requireStopped(Drive drive, SortedSet<VmId> users) throws IOException {
    for (VmId user : users) {
      String failed =
          "%s: cannot import from '%s': VM %s uses it and "
              .formatted(drive.key(), drive.importFrom().orElseThrow(), user);
      NodeName node = at.store().everywhere().getOrDefault(user, at.settings().node());
      if (!node.equals(at.settings().node())) {
        throw new Refused(
            failed + "is on node '" + node + "'. Import it there, or migrate that VM here");
      }
      if (at.process(user).isPresent()) {
        throw new Refused(failed + "is running. Shut that VM down, or clone it");
      }
    }
  }
}
