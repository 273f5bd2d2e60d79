package org.quorate.guest.volume;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.PropertyString;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.node.Storages;

/** Finds and allocates the volumes that a guest's configuration references. */
public final class GuestDisks {
  private static final int MAX_UNUSED = 256;

  private final Storages storages;

  public GuestDisks(Storages storages) {
    this.storages = storages;
  }

  /** The guest's own disk under the key; empty for other options, CDs and others' disks. */
  public static Optional<VolumeId> disk(VmId vmid, SortedMap<String, String> values, String key) {
    String value = values.get(key);
    if (value == null || drive(key, value).filter(Drive::cdrom).isPresent()) {
      return Optional.empty();
    }
    SortedMap<String, String> alone = new TreeMap<>();
    alone.put(key, value);
    return volumes(alone).stream()
        .filter(id -> id.owner().filter(vmid::equals).isPresent())
        .findFirst();
  }

  /** Every volume of the guest that its configuration names, snapshots and pending included. */
  public static Set<VolumeId> owned(VmId vmid, VmConfig config) {
    Set<VolumeId> owned = named(config);
    owned.removeIf(volume -> volume.owner().filter(vmid::equals).isEmpty());
    return owned;
  }

  /** Every volume that the configuration names, snapshots and pending included. */
  public static Set<VolumeId> named(VmConfig config) {
    Set<VolumeId> named = new HashSet<>(references(config));
    for (String snapshot : config.snapshots()) {
      config.snapshot(snapshot).ifPresent(values -> named.addAll(volumes(values)));
    }
    return named;
  }

  /** Every volume that the current and the pending options reference. */
  public static Set<VolumeId> references(VmConfig config) {
    Set<VolumeId> all = new HashSet<>(volumes(config.values()));
    all.addAll(volumes(config.pending().values()));
    return all;
  }

  private static Set<VolumeId> volumes(SortedMap<String, String> values) {
    Set<VolumeId> volumes = new HashSet<>();
    values.forEach(
        (key, value) -> {
          if (key.matches("unused[0-9]+|vmstate|" + DriveKeys.FIRMWARE)) {
            volumeOf(value).ifPresent(volumes::add);
          } else {
            drive(key, value).flatMap(Drive::volume).ifPresent(volumes::add);
          }
        });
    return volumes;
  }

  /** A drive as far as it can be read: a broken line must not stop work on the others. */
  public static Optional<Drive> drive(String key, String value) {
    try {
      return Drive.of(key, value);
    } catch (InvalidInput broken) {
      return Optional.empty();
    }
  }

  public static Optional<VolumeId> volumeOf(String value) {
    try {
      return PropertyString.parse(value, "file").get("file").map(VolumeId::parse);
    } catch (InvalidInput broken) {
      return Optional.empty();
    }
  }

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

  /** The configuration with a volume that nothing uses any more. */
  public static VmConfig withUnused(VmConfig config, VolumeId volume) {
    List<String> keys = new ArrayList<>();
    for (int n = 0; n < MAX_UNUSED; n++) {
      keys.add("unused" + n);
    }
    String free =
        keys.stream()
            .filter(key -> config.get(key).isEmpty())
            .findFirst()
            .orElseThrow(
                () ->
                    new InvalidInput(
                        Message.of(
                            "drive.unused-limit",
                            "the limit of {max} unused disks is reached: delete some",
                            MAX_UNUSED)));
    return config.with(free, volume.toString());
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
      need.ifPresent(
          why -> {
            throw new Refused(why);
          });
    }
  }

  private boolean isStorageKnown(VolumeId volume) throws IOException {
    return storages.config().storage(volume.storage()).isPresent();
  }

  public static VolumeId volume(VmConfig config, String key) {
    return config
        .get(key)
        .flatMap(value -> Drive.of(key, value))
        .flatMap(Drive::volume)
        .orElseThrow(
            () -> new Refused(Message.of("drive.not-in-vm", "the VM has no disk '{key}'", key)));
  }

  /** The snapshots of a volume; refused if its storage has none. */
  public VolumeSnapshots snapshots(VolumeId volume) throws IOException {
    return storages
        .snapshots(volume)
        .orElseThrow(
            () ->
                new Refused(
                    Message.of(
                        "snapshot.unsupported", "'{volume}' does not support snapshots", volume)));
  }
}
