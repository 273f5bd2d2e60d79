package org.quorate.guest.lxc.migration;

import org.quorate.model.StorageId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;

/** How a volume is copied between two storages. Both nodes derive it from storage.cfg. */
enum CopyMethod {
  /** An image, block by block. */
  BLOCKS,

  /** A ZFS dataset, with its snapshots. */
  DATASET,

  /** The files, into a new directory or file system. */
  FILES;

  static CopyMethod of(StorageConfig storages, VolumeId volume, StorageId target) {
    String from = storages.storage(volume.storage()).map(StorageDefinition::type).orElse("");
    String to = storages.storage(target).map(StorageDefinition::type).orElse("");
    boolean toZfs = to.equals("zfspool");
    if (volume.isSubvolume()) {
      return toZfs && from.equals(to) ? DATASET : FILES;
    }
    // An RBD image has no path until it is mounted, and ZFS holds containers as datasets.
    boolean converts = toZfs && !volume.storage().equals(target);
    return converts || from.equals("rbd") || to.equals("rbd") ? FILES : BLOCKS;
  }
}
