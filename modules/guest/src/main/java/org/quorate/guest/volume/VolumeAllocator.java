package org.quorate.guest.volume;

import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.node.Storages;

/** The checks before a guest's volume is allocated, freed or snapshotted. */
public record VolumeAllocator(Storages storages) {
  /**
   * Allocates an empty disk after checking the storage's free space. Overcommitting a thin storage
   * is logged; a full storage is refused.
   */
  public Volume allocate(
      StorageId storage,
      VmId vmid,
      DiskFormat format,
      DiskSize size,
      VolumeRecorder recorder,
      Progress progress)
      throws IOException, InterruptedException {
    requireSpace(storages, storage, size, progress);
    return recorder.create(claim -> storages.allocate(storage, vmid, format, size, claim));
  }

  /** The check of {@link #allocate}. */
  public static void requireSpace(
      Storages storages, StorageId storage, DiskSize size, Progress progress) throws IOException {
    Storage.Space space = space(storages, storages.definition(storage));
    long free = space.available() >> 20;
    if (space.total() > 0 && free == 0) {
      throw new Refused(
          Message.of(
              "drive.storage-full",
              "storage '{storage}' is full: free up space, or use another storage",
              storage));
    }
    if (space.total() > 0 && size.bytes() > space.available()) {
      // Logged as a plain line: clients treat a task that ends with warnings as failed.
      progress.line(
          "WARN: storage '"
              + storage
              + "' has "
              + free
              + " MiB free, less than the full size of this disk ("
              + size
              + ")");
    }
  }

  /** None if the value is meaningless for new disks: Ceph without a manager still creates them. */
  private static Storage.Space space(Storages storages, StorageDefinition storage) {
    try {
      return storage.offersLuns() ? Storage.Space.NONE : storages.space(storage);
    } catch (IOException unknown) {
      return Storage.Space.NONE;
    }
  }

  /**
   * Refuses to drop the reference to a volume that cannot be freed now but may become available
   * again. One whose storage is no longer defined can only be abandoned.
   */
  public void requireFreeable(Collection<VolumeId> volumes) throws IOException {
    requireNoDependents(volumes);
    for (VolumeId volume : volumes) {
      if (isStorageKnown(volume)) {
        try {
          var place = storages.address(volume);
        } catch (InvalidInput unusable) {
          throw new InvalidInput(
              Message.of(
                  "drive.not-freed",
                  "cannot free '{volume}', so nothing was changed: {cause}",
                  volume,
                  ErrorText.message(unusable)));
        }
      }
    }
  }

  /** Refuses to free the base volumes of linked clones, and names the clones. */
  public void requireNoDependents(Collection<VolumeId> volumes) throws IOException {
    for (VolumeId volume : volumes) {
      Optional<Message> need;
      try {
        need = storages.need(volume);
      } catch (InvalidInput unusable) {
        continue; // it cannot be freed either
      }
      need.ifPresent(why -> {
        throw new Refused(why);
      });
    }
  }

  private boolean isStorageKnown(VolumeId volume) throws IOException {
    return storages.config().storage(volume.storage()).isPresent();
  }

  /** The snapshots of a volume; refused if its storage has none. */
  public VolumeSnapshots snapshots(VolumeId volume) throws IOException {
    return storages
        .snapshots(volume)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "snapshot.unsupported", "'{volume}' does not support snapshots", volume)));
  }
}
