package org.quorate.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** How the host's kernel reaches a container's volume, or one of its snapshots. */
public sealed interface MountSource {
  /** A raw image, for a loop device. */
  record ImageFile(Path path) implements MountSource {}

  /**
   * An active block device.
   *
   * @param release undoes what made a snapshot readable
   */
  record Device(Path path, Closeable release) implements MountSource {}

  /** A directory, for a bind mount. */
  record Directory(Path path) implements MountSource {}

  /** A ZFS file system or a snapshot of one, by its full name. */
  record Dataset(String name) implements MountSource {}

  /** An image for the kernel's RBD client. */
  non-sealed interface RbdImage extends MountSource {
    /** {@code POOL/NAMESPACE/IMAGE@SNAPSHOT}, where {@code -} is no snapshot. */
    String name();

    /** Maps it to a new device, which takes the exclusive lock when it writes. */
    Path map(boolean writable) throws IOException;

    /**
     * Blocklists the owner of the exclusive lock and removes the lock, if the owner is on that
     * host. Only for a host that is proven to be unable to write.
     *
     * @param host its IP address as Ceph prints it
     * @return whether there was such a lock
     */
    boolean breakLockOf(String host) throws IOException;
  }
}
