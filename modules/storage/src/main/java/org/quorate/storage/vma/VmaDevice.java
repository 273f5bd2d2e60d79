package org.quorate.storage.vma;

/**
 * A raw disk in an archive.
 *
 * @param number 1 to 255, by which extents refer to it
 * @param name as {@code drive-scsi0}; it is untrusted and never a path
 * @param bytes its size, which need not be a multiple of a cluster
 */
public record VmaDevice(int number, String name, long bytes) {
  /** The unit in which an archive lists a device's content. */
  public static final int CLUSTER_BYTES = 64 << 10;

  public long clusters() {
    return Math.ceilDiv(bytes, CLUSTER_BYTES);
  }

  /** Whether it has the name that is reserved for the guest's memory, and is no disk. */
  public boolean isMemory() {
    return name.equals("vmstate");
  }
}
