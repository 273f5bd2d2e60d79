package org.quorate.model.writes;

import java.util.Set;

/** What it takes to prove that a file system holds no writes for a file. */
enum FileSystemKind {
  /** Only this kernel has it mounted, so all users see its page cache. */
  LOCAL,
  /** Its direct writes can be awaited only through a marker lock. */
  FUSE,
  /** As {@link #FUSE}, before Linux 6.10. */
  SMB,
  /**
   * NFS, CephFS and all others. No marker lock is set: an NFSv4 client that loses a lock fails the
   * file's I/O from then on.
   */
  NETWORK;

  private static final Set<String> LOCAL_TYPES =
      Set.of(
          "ext2",
          "ext3",
          "ext4",
          "xfs",
          "btrfs",
          "zfs",
          "f2fs",
          "bcachefs",
          "overlay",
          "tmpfs",
          "devtmpfs",
          "devpts",
          "proc",
          "sysfs",
          "ramfs",
          "rootfs",
          "hugetlbfs");

  /**
   * @param type as in /proc/mounts; empty if it is unknown
   */
  static FileSystemKind of(String type) {
    if (LOCAL_TYPES.contains(type)) {
      return LOCAL;
    }
    if (type.equals("cifs") || type.equals("smb3")) {
      return SMB;
    }
    return type.startsWith("fuse") ? FUSE : NETWORK;
  }
}
