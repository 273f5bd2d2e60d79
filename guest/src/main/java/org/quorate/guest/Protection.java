package org.quorate.guest;

import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.guest.config.VmConfig;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** The option {@code protection}, which disables removing a VM and its disks (qm(1)). */
final class Protection {
  private static final Pattern CLOUD_INIT =
      Pattern.compile("(.*/)?vm-[0-9]+-cloudinit(\\.[a-z0-9]+)?");

  private Protection() {}

  /**
   * @param action completes "set its option 'protection' to 0 to …"
   */
  static void requireOff(VmId vmid, VmConfig config, String action) {
    if (config.isProtected()) {
      throw new Refused(
          "VM " + vmid + " is protected: set its option 'protection' to 0 to " + action);
    }
  }

  /** Refuses when the guest is protected and one of the volumes is a disk. */
  static void requireRemovable(VmId vmid, VmConfig config, Collection<VolumeId> volumes) {
    for (VolumeId volume : volumes) {
      if (covers(config, volume)) {
        requireOff(vmid, config, "remove its disk '" + volume + "'");
      }
    }
  }

  /**
   * Whether the guest's volume must not be removed. Saved memory is no disk, and goes with its
   * snapshot or its resume; a cloud-init drive is generated.
   */
  static boolean covers(VmConfig config, VolumeId volume) {
    return config.isProtected()
        && !CLOUD_INIT.matcher(volume.name()).matches()
        && !isSavedMemory(config, volume);
  }

  private static boolean isSavedMemory(VmConfig config, VolumeId volume) {
    return Stream.concat(
            Stream.of(config.values()),
            config.snapshots().stream().flatMap(name -> config.snapshot(name).stream()))
        .flatMap(values -> GuestDisks.volumeOf(values.getOrDefault("vmstate", "")).stream())
        .anyMatch(volume::isSameAs);
  }
}
