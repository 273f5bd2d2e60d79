package org.quorate.guest;

import java.util.Collection;
import java.util.regex.Pattern;
import org.quorate.guest.config.VmConfig;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** The option {@code protection}, which disables removing a VM and its disks (qm(1)). */
final class Protection {
  /** Saved memory goes with its snapshot or its resume, and a cloud-init drive is generated. */
  private static final Pattern NO_DISK =
      Pattern.compile("(.*/)?vm-[0-9]+-(state-[^/]+|cloudinit(\\.[a-z0-9]+)?)");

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

  /** Whether the guest's volume must not be removed. */
  static boolean covers(VmConfig config, VolumeId volume) {
    boolean attached =
        config.values().keySet().stream()
            .filter(key -> !key.equals("vmstate") && !key.startsWith("unused"))
            .flatMap(key -> GuestDisks.drive(key, config.get(key).orElse("")).stream())
            .anyMatch(drive -> !drive.cdrom() && drive.volume().filter(volume::equals).isPresent());
    return config.isProtected() && (attached || !NO_DISK.matcher(volume.name()).matches());
  }
}
