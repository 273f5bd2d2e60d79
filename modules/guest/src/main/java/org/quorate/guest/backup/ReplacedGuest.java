package org.quorate.guest.backup;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.snapshot.DiskSnapshots;
import org.quorate.guest.volume.BorrowedVolumes;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/**
 * What becomes of the volumes and snapshots of a guest that a restore replaces.
 *
 * @param config before the restore; empty if there was no such guest
 */
record ReplacedGuest(DiskSnapshots diskSnapshots, VmId vmid, VmConfig config) {
  /** All volumes that the guest owns. */
  Set<VolumeId> volumes() {
    return GuestDisks.owned(vmid, config);
  }

  /**
   * Whether the guest still has the disk that a backup left out of that slot. A disk that is backed
   * up and sits in another slot only has its name.
   */
  boolean hasExcluded(String key, VolumeId volume) {
    boolean other =
        config.values().entrySet().stream()
            .flatMap(option -> GuestDisks.drive(option.getKey(), option.getValue()).stream())
            .filter(drive -> drive.volume().filter(volume::equals).isPresent())
            .anyMatch(drive -> !drive.key().equals(key) && isBackedUp(drive));
    boolean borrowed = BorrowedVolumes.in(vmid, config.values()).contains(volume);
    return (volumes().contains(volume) || borrowed) && !other;
  }

  /**
   * The volumes to free: disks whose slot the backup fills, saved memory and cloud-init drives. A
   * disk with {@code backup=0} is in no backup, so it always stays.
   */
  Set<VolumeId> replacedBy(Set<String> slots, VmConfig restored) {
    Set<VolumeId> replaced = new HashSet<>();
    for (Map.Entry<String, String> option : config.values().entrySet()) {
      GuestDisks.drive(option.getKey(), option.getValue())
          .filter(drive -> drive.isSeed() || (slots.contains(drive.key()) && isBackedUp(drive)))
          .flatMap(Drive::volume)
          .ifPresent(replaced::add);
    }
    config.get("vmstate").flatMap(GuestDisks::volumeOf).ifPresent(replaced::add);
    for (String snapshot : config.snapshots()) {
      Optional.ofNullable(options(snapshot).get("vmstate"))
          .flatMap(GuestDisks::volumeOf)
          .ifPresent(replaced::add);
    }
    replaced.retainAll(volumes());
    replaced.removeAll(GuestDisks.references(restored));
    return replaced;
  }

  private static boolean isBackedUp(Drive drive) {
    return !drive.cdrom() && drive.properties().flag("backup", true);
  }

  private SortedMap<String, String> options(String snapshot) {
    return config.snapshot(snapshot).orElseGet(TreeMap::new);
  }

  /**
   * The restored configuration; volumes that are neither attached nor freed become unused disks.
   */
  VmConfig withRemainingDisks(VmConfig restored, Set<VolumeId> replaced) {
    Set<VolumeId> remaining = new TreeSet<>(volumes());
    remaining.removeAll(replaced);
    remaining.removeAll(GuestDisks.references(restored));
    VmConfig all = restored;
    for (VolumeId volume : remaining) {
      all = GuestDisks.withUnused(all, volume);
    }
    return all;
  }

  /**
   * Deletes the guest's former snapshots from the remaining disks, since nothing references them
   * any more.
   */
  void deleteSnapshots(Set<VolumeId> replaced, Progress progress) throws InterruptedException {
    for (String snapshot : config.snapshots()) {
      for (Map.Entry<String, String> option : options(snapshot).entrySet()) {
        Optional<VolumeId> disk =
            GuestDisks.drive(option.getKey(), option.getValue())
                .filter(drive -> !drive.cdrom())
                .flatMap(Drive::volume)
                .filter(volume -> volumes().contains(volume) && !replaced.contains(volume));
        if (disk.isPresent()) {
          deleteSnapshot(disk.get(), snapshot, progress);
        }
      }
    }
  }

  private void deleteSnapshot(VolumeId disk, String name, Progress progress)
      throws InterruptedException {
    try {
      diskSnapshots.delete(vmid, new TreeMap<>(Map.of("disk", disk)), name);
    } catch (IOException | InvalidInput | Refused failed) {
      progress.warn(
          "cannot delete the former snapshot '"
              + name
              + "' of '"
              + disk
              + "': "
              + failed.getMessage()
              + ". Remove it with the storage's own tools");
    }
  }
}
