package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The type of the storage {@code tank}, which holds most disks of a sequence. */
enum StorageKind {
  DIR,
  /** Only for the snapshots of containers. */
  BTRFS,
  RBD,
  LVM,
  LVMTHIN,
  ZFS;

  /**
   * Makes an empty pool.
   *
   * @param name unique on this host
   * @param directory for its files
   */
  Pool create(String name, Path directory, Optional<FaultyFileSystem> fileSystem)
      throws IOException {
    return switch (this) {
      case DIR -> new DirectoryPool(directory, fileSystem);
      case BTRFS -> new BtrfsPool(directory);
      case RBD -> new RbdImages(name, directory);
      case LVM -> new LogicalVolumes(name, false);
      case LVMTHIN -> new LogicalVolumes(name, true);
      case ZFS -> new ZfsVolumes(name);
    };
  }

  boolean isShared() {
    return this == RBD;
  }
}
