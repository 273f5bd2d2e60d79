package org.quorate.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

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
     * An exclusive lock, which a client takes when it writes.
     *
     * @param locker the name of its owner, which no other client ever has
     * @param host the owner's IP address as Ceph prints it
     */
    record Lock(String id, String locker, String host) {}

    /** The exclusive lock, if a client holds it. An administrator's advisory locks are omitted. */
    List<Lock> locks() throws IOException;

    /** Blocklists the owner and removes its lock. Only for an owner that is proven gone. */
    void breakLock(Lock lock) throws IOException;

    /**
     * Breaks the lock if its owner is on that host, which must be proven to be unable to write.
     *
     * @return whether there was such a lock
     */
    default boolean breakLockOf(String host) throws IOException {
      List<Lock> stale = locks().stream().filter(lock -> lock.host().equals(host)).toList();
      for (Lock lock : stale) {
        breakLock(lock);
      }
      return !stale.isEmpty();
    }
  }
}
