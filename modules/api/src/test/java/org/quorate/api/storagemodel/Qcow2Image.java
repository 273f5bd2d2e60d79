package org.quorate.api.storagemodel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads the active state of a qcow2 image as QEMU's docs/interop/qcow2.txt specifies it. Starting
 * qemu-img for each volume after each step would take most of the test's time.
 */
final class Qcow2Image {
  private static final int MAGIC = 0x514649fb;
  private static final long OFFSET_MASK = 0x00ff_ffff_ffff_fe00L;
  private static final long COMPRESSED = 1L << 62;
  private static final long READS_AS_ZERO = 1;

  /** Of the incompatible features, only "dirty" leaves the mapping of clusters as it is. */
  private static final long DIRTY = 1;

  private final ByteBuffer file;

  /**
   * @throws IllegalArgumentException if it is damaged or uses a feature that guests' disks lack
   */
  Qcow2Image(byte[] bytes) {
    file = ByteBuffer.wrap(bytes);
    if (bytes.length < 80 || file.getInt(0) != MAGIC || (file.getLong(72) & ~DIRTY) != 0) {
      throw new IllegalArgumentException("no plain qcow2 image");
    }
  }

  Optional<String> backingFile() {
    int offset = (int) file.getLong(8);
    return offset == 0
        ? Optional.empty()
        : Optional.of(new String(file.array(), offset, file.getInt(16), StandardCharsets.UTF_8));
  }

  /** What a guest reads, given what it would read from the backing file. */
  byte[] over(byte[] backing) {
    int cluster = 1 << file.getInt(20);
    int perTable = cluster / Long.BYTES;
    byte[] disk = Arrays.copyOf(backing, Math.toIntExact(file.getLong(24)));
    for (int index = 0; (long) index * cluster < disk.length; index++) {
      long table = entry(file.getLong(40), index / perTable) & OFFSET_MASK;
      long entry = table == 0 ? 0 : entry(table, index % perTable);
      int from = index * cluster;
      int length = Math.min(cluster, disk.length - from);
      int offset = Math.toIntExact(entry & OFFSET_MASK);
      if ((entry & COMPRESSED) != 0) {
        throw new IllegalArgumentException("compressed cluster");
      }
      if ((entry & READS_AS_ZERO) != 0 || offset != 0) {
        Arrays.fill(disk, from, from + length, (byte) 0);
      }
      if ((entry & READS_AS_ZERO) == 0 && offset != 0 && offset < file.limit()) {
        file.get(offset, disk, from, Math.min(length, file.limit() - offset));
      }
    }
    return disk;
  }

  /** Like QEMU, reads zeros beyond the end of the file. */
  private long entry(long table, int index) {
    long at = table + (long) index * Long.BYTES;
    return at + Long.BYTES > file.limit() ? 0 : file.getLong((int) at);
  }
}
