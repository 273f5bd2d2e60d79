package org.quorate.vm.volume;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;

/** The disks of a VM that its option {@code protection} covers (qm(1)). */
public final class ProtectedDisks {
  private ProtectedDisks() {}

  /**
   * Refuses a change that takes a disk out of a protected guest's option, by deleting the option or
   * by giving it another volume. The stored configuration counts, so the same change cannot lift
   * the protection.
   *
   * @param set the new values, checked
   */
  public static void requireDisksKept(
      VmId vmid, VmConfig config, Collection<String> delete, Map<String, String> set) {
    if (!config.isProtected()) {
      return;
    }
    config
        .values()
        .forEach((key, value) -> {
          Optional<String> disk = disk(key, value);
          boolean replaced = set.containsKey(key) && !disk(key, set.get(key)).equals(disk);
          if (disk.isPresent() && (delete.contains(key) || replaced)) {
            ProtectionOption.requireOff(
                vmid,
                config,
                Message.of(
                    "guest.protected.remove-disk", "remove its disk '{volume}'", disk.get()));
          }
        });
  }

  /** The volume or host device of a hard disk or an unused disk; empty for other options. */
  private static Optional<String> disk(String key, String value) {
    if (key.matches("unused[0-9]+")) {
      return ConfiguredDisks.volumeOf(value)
          .filter(volume -> !Drive.isSeedVolume(volume))
          .map(volume -> volume.own().toString());
    }
    return ConfiguredDisks.drive(key, value)
        .filter(drive -> !drive.cdrom() && !drive.isSeed())
        .flatMap(drive -> drive.volume().map(id -> id.own().toString()).or(drive::device));
  }

  /** Refuses when the guest is protected and one of the volumes is a disk. */
  public static void requireRemovable(VmId vmid, VmConfig config, Collection<VolumeId> volumes) {
    for (VolumeId volume : volumes) {
      if (covers(config, volume)) {
        ProtectionOption.requireOff(
            vmid,
            config,
            Message.of("guest.protected.remove-disk", "remove its disk '{volume}'", volume));
      }
    }
  }

  /**
   * Whether the guest's volume must not be removed. Saved memory is no disk, and goes with its
   * snapshot or its resume; a cloud-init drive is generated.
   */
  public static boolean covers(VmConfig config, VolumeId volume) {
    return config.isProtected() && !Drive.isSeedVolume(volume) && !isSavedMemory(config, volume);
  }

  private static boolean isSavedMemory(VmConfig config, VolumeId volume) {
    return Stream.concat(
            Stream.of(config.values()),
            config.snapshots().stream().flatMap(name -> config.snapshot(name).stream()))
        .flatMap(values -> ConfiguredDisks.volumeOf(values.getOrDefault("vmstate", "")).stream())
        .anyMatch(volume::isSameAs);
  }
}
