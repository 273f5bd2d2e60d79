package org.quorate.guest.blocks;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.quorate.datastore.format.Index;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.block.ProgramRunner;

/**
 * Converts between dirty bitmaps and the numbers of a disk's chunks in a datastore. QEMU has no
 * command to read bits, so it stores a copy in an empty qcow2 image (docs/interop/qcow2.txt).
 */
public record ChunkBitmaps(BlockLayer blocks) {
  private static final String NODE = "chunk-bitmap";
  private static final int PARTS_PER_CHUNK = Index.CHUNK_BYTES / VolumeChanges.PART_BYTES;
  private static final int CLUSTER_BITS_AT = 20;
  private static final int HEADER_LENGTH_AT = 100;
  private static final int BITMAPS_EXTENSION = 0x23852875;
  private static final int DIRECTORY_OFFSET_AT = 24;
  private static final int IN_USE = 1;
  private static final long OFFSET_MASK = 0x00ff_ffff_ffff_fe00L;
  private static final long ALL_ONES = 1;

  public static int count(long diskBytes) {
    return Math.toIntExact(Math.ceilDiv(diskBytes, Index.CHUNK_BYTES));
  }

  /** The temporary image, which {@link #release} removes. */
  public Path scratch() {
    return blocks.beside("chunks");
  }

  /** The chunks in which the bitmap marks anything. */
  public BitSet read(String node, String name) throws IOException, InterruptedException {
    long bytes = blocks.size(node);
    String image = scratch().toString();
    try {
      blocks.remove(NODE);
      ProgramRunner.REAL.run(
          List.of("qemu-img", "create", "-q", "-f", "qcow2", image, Long.toString(bytes)));
      blocks.add(
          Map.of(
              "driver",
              "qcow2",
              "node-name",
              NODE,
              "cache",
              Map.of("no-flush", true),
              "file",
              Map.of("driver", "file", "filename", image)));
      try {
        blocks.execute(
            "transaction",
            Bitmaps.merging(
                NODE, NODE, List.of(Map.of("node", node, "name", name)), true, Index.CHUNK_BYTES));
      } finally {
        Uninterruptible.run(() -> blocks.remove(NODE));
      }
      try (RandomAccessFile file = new RandomAccessFile(image, "r")) {
        return stored(file, count(bytes));
      }
    } finally {
      Files.deleteIfExists(scratch());
    }
  }

  private static BitSet stored(RandomAccessFile file, int chunks) throws IOException {
    file.seek(CLUSTER_BITS_AT);
    int clusterBytes = 1 << file.readInt();
    file.seek(directory(file));
    long table = file.readLong();
    byte[] bits = new byte[Math.ceilDiv(chunks, Byte.SIZE)];
    if (file.readInt() != Math.ceilDiv(bits.length, clusterBytes)
        || (file.readInt() & IN_USE) != 0) {
      throw notStored();
    }
    for (int at = 0; at < bits.length; at += clusterBytes, table += Long.BYTES) {
      int length = Math.min(clusterBytes, bits.length - at);
      file.seek(table);
      long entry = file.readLong();
      if (entry == ALL_ONES) {
        Arrays.fill(bits, at, at + length, (byte) -1);
      } else if (entry != 0) {
        file.seek(entry & OFFSET_MASK);
        file.readFully(bits, at, length);
      }
    }
    return BitSet.valueOf(bits).get(0, chunks);
  }

  private static long directory(RandomAccessFile file) throws IOException {
    file.seek(HEADER_LENGTH_AT);
    long extension = file.readInt();
    while (true) {
      file.seek(extension);
      int type = file.readInt();
      if (type == 0) {
        throw notStored();
      }
      if (type == BITMAPS_EXTENSION) {
        file.seek(extension + DIRECTORY_OFFSET_AT);
        return file.readLong();
      }
      extension +=
          (1 + Math.ceilDiv(Integer.toUnsignedLong(file.readInt()), Long.BYTES)) * Long.BYTES;
    }
  }

  /** QEMU does not report a failure to store bitmaps when it closes an image. */
  private static IOException notStored() {
    return new IOException("QEMU has not saved the dirty bitmap: check the free space in /run");
  }

  /** Adds a bitmap that marks these chunks entirely, and tracks writes from now on. */
  public void add(String node, String name, BitSet chunks)
      throws IOException, InterruptedException {
    long bytes = blocks.size(node);
    BitSet parts = new BitSet();
    chunks.stream()
        .forEach(chunk -> parts.set(chunk * PARTS_PER_CHUNK, (chunk + 1) * PARTS_PER_CHUNK));
    new RebuiltBitmap(blocks, node, new DiskSize(bytes), scratch())
        .add(name, () -> parts.get(0, (int) Math.ceilDiv(bytes, VolumeChanges.PART_BYTES)));
  }

  /** Removes what an interrupted conversion has left, also that of a previous daemon. */
  public void release() throws IOException, InterruptedException {
    blocks.remove(NODE);
    blocks.remove(RebuiltBitmap.RECALLED);
    Files.deleteIfExists(scratch());
  }
}
