package org.quorate.host.disks;

import java.nio.file.Path;
import org.quorate.host.command.HostCommands;
import org.quorate.model.NodeName;
import org.quorate.storage.config.StorageFile;

/** The entry point to the node's local disks. */
public record DiskManagement(
    PhysicalDisks disks, DirectoryMounts directories, VolumeGroups lvm, ZfsPools zfs) {
  /**
   * Manages the disks that these commands see.
   *
   * @param root the host's {@code /}
   */
  public static DiskManagement of(
      HostCommands host, StorageFile storages, NodeName node, Path root) {
    return new DiskManagement(
        new PhysicalDisks(host),
        new DirectoryMounts(host, storages, node, root),
        new VolumeGroups(host, storages, node),
        new ZfsPools(host, storages, node));
  }
}
