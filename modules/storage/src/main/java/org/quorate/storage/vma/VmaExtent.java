package org.quorate.storage.vma;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A reusable buffer for one extent: a header that lists up to 59 clusters, each with a mask of its
 * 16 blocks, then the blocks that the masks name. All other blocks are zeros.
 */
public final class VmaExtent {
  public static final int HEADER_BYTES = 512;

  static final int MAGIC = 0x564d4145; // VMAE
  static final int BLOCK_COUNT_AT = 6;
  static final int ID_AT = 8;
  static final int CHECKSUM_AT = 24;
  static final int ENTRIES_AT = 40;
  static final int ENTRY_BYTES = 8;
  static final int ENTRY_DEVICE_AT = 3;
  static final int ENTRY_CLUSTER_AT = 4;
  static final int ENTRIES = 59;
  static final int BLOCK_BYTES = 4 << 10;
  static final int BLOCKS_PER_CLUSTER = VmaDevice.CLUSTER_BYTES / BLOCK_BYTES;

  /** The data of a full extent. */
  public static final int MAX_DATA_BYTES = ENTRIES * VmaDevice.CLUSTER_BYTES;

  /** Receives the content of devices. No range reaches beyond its device's size. */
  public interface Sink {
    /** The bytes are valid only during the call. */
    void data(VmaDevice device, long offset, ByteBuffer bytes)
        throws IOException, InterruptedException;

    void zeros(VmaDevice device, long offset, int length) throws IOException, InterruptedException;
  }

  /**
   * Adjacent blocks of a device.
   *
   * @param at their position in {@link #data}, or {@link #ZEROS}
   */
  private record Run(VmaDevice device, long offset, int length, int at) {}

  private static final int ZEROS = -1;

  private final ByteBuffer data;
  private final List<Run> runs = new ArrayList<>();

  /** The bytes of data that the clusters added since {@link #clear} have. */
  private int stored;

  /**
   * @param data of at least {@link #MAX_DATA_BYTES}; a direct buffer saves a copy
   */
  public VmaExtent(ByteBuffer data) {
    this.data = data;
  }

  void clear() {
    runs.clear();
    stored = 0;
  }

  /** Adds the next cluster of the header. */
  void add(VmaDevice device, long cluster, int mask) {
    for (int block = 0; block < BLOCKS_PER_CLUSTER; ) {
      int rest = mask >> block;
      boolean present = (rest & 1) != 0;
      int count =
          Math.min(
              BLOCKS_PER_CLUSTER - block, Integer.numberOfTrailingZeros(present ? ~rest : rest));
      long offset = cluster * VmaDevice.CLUSTER_BYTES + (long) block * BLOCK_BYTES;
      int length = Math.clamp(device.bytes() - offset, 0, count * BLOCK_BYTES);
      if (length > 0) {
        append(new Run(device, offset, length, present ? stored : ZEROS));
      }
      stored += present ? count * BLOCK_BYTES : 0;
      block += count;
    }
  }

  /** Joins adjacent runs, so that a disk in order is written in large pieces. */
  private void append(Run next) {
    if (!runs.isEmpty()) {
      Run last = runs.getLast();
      if (last.device.number() == next.device.number()
          && last.offset + last.length == next.offset
          && next.at == (last.at == ZEROS ? ZEROS : last.at + last.length)) {
        runs.set(
            runs.size() - 1, new Run(last.device, last.offset, last.length + next.length, last.at));
        return;
      }
    }
    runs.add(next);
  }

  /** The room for the data of the clusters that were added. */
  ByteBuffer room() {
    return data.clear().limit(stored);
  }

  /** Passes on the content of the extent that was read last into this buffer. */
  public void writeTo(Sink sink) throws IOException, InterruptedException {
    for (Run run : runs) {
      if (run.at == ZEROS) {
        sink.zeros(run.device, run.offset, run.length);
      } else {
        sink.data(run.device, run.offset, data.slice(run.at, run.length));
      }
    }
  }
}
