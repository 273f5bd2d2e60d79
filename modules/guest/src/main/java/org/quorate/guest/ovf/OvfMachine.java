package org.quorate.guest.ovf;

import java.util.List;
import java.util.Optional;
import org.quorate.storage.DiskSize;

/**
 * What an OVF descriptor tells of its one virtual machine (DMTF DSP0243).
 *
 * @param name empty when it has none that a VM can have here
 * @param cores 1 when nothing is said
 * @param memoryMebibytes empty when nothing is said
 * @param disks in the order in which they are plugged in
 * @param cards how many network cards it has
 */
public record OvfMachine(
    Optional<String> name, int cores, Optional<Long> memoryMebibytes, List<Disk> disks, int cards) {
  public OvfMachine {
    disks = List.copyOf(disks);
  }

  /**
   * A disk.
   *
   * @param key its option, {@code scsi0}
   * @param file the image beside the descriptor; empty for a disk that is empty
   * @param fileBytes how long the image is, when that is said
   * @param size what the guest sees, when that is said
   */
  public record Disk(
      String key, Optional<String> file, Optional<Long> fileBytes, Optional<DiskSize> size) {}
}
