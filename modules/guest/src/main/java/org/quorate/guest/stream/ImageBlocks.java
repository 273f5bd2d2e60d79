package org.quorate.guest.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.quorate.model.process.Program;

/** Reads a raw image or a device in blocks, without reading the holes of a sparse file. */
final class ImageBlocks implements AutoCloseable {
  static final int BLOCK_BYTES = 128 << 10;
  static final int DIGEST_BYTES = 32;

  private static final byte[] ZEROS = new byte[BLOCK_BYTES];
  private static final Duration MAP_LIMIT = Duration.ofMinutes(2);
  private static final Pattern HOLE =
      Pattern.compile(
          "\"start\": ([0-9]+), \"length\": ([0-9]+),.* \"zero\": true, \"data\": false");

  private final FileChannel file;
  private final long bytes;
  private final BitSet holes;
  private final byte[] block = new byte[BLOCK_BYTES];

  /** The length of the block that was read last. */
  private int length;

  /** Whether the block that was read last has only zeros. */
  private boolean zero;

  /**
   * @param bytes how much is read; beyond the end of the file there are zeros
   */
  ImageBlocks(Path path, long bytes) throws IOException, InterruptedException {
    this.bytes = bytes;
    holes = Files.isRegularFile(path) ? holes(path) : new BitSet();
    file = FileChannel.open(path, StandardOpenOption.READ);
  }

  private static BitSet holes(Path path) throws InterruptedException {
    BitSet holes = new BitSet();
    try {
      List<String> map =
          List.of("qemu-img", "map", "-U", "--output=json", "-f", "raw", path.toString());
      Matcher hole = HOLE.matcher(Program.of(map).endWithDaemon().run(MAP_LIMIT).output());
      while (hole.find()) {
        long start = Long.parseLong(hole.group(1));
        int first = count(start);
        holes.set(
            first,
            Math.max(
                first, Math.toIntExact((start + Long.parseLong(hole.group(2))) / BLOCK_BYTES)));
      }
    } catch (IOException unknown) {
      // The holes are read like data.
    }
    return holes;
  }

  /** The number of blocks in an image of this size. */
  static int count(long bytes) {
    return Math.toIntExact(Math.ceilDiv(bytes, BLOCK_BYTES));
  }

  /** The length of a block; only the last one is shorter. */
  static int length(int index, long bytes) {
    return (int) Math.min(BLOCK_BYTES, bytes - (long) index * BLOCK_BYTES);
  }

  /** Reads a block, to which the other methods then refer. */
  void read(int index) throws IOException {
    length = length(index, bytes);
    zero = holes.get(index);
    if (!zero) {
      ByteBuffer rest = ByteBuffer.wrap(block, 0, length);
      while (rest.hasRemaining()
          && file.read(rest, (long) index * BLOCK_BYTES + rest.position()) >= 0) {
        continue;
      }
      Arrays.fill(block, rest.position(), length, (byte) 0);
      zero = Arrays.equals(block, 0, length, ZEROS, 0, length);
    }
  }

  boolean isZero() {
    return zero;
  }

  ByteBuffer data() {
    return ByteBuffer.wrap(block, 0, length);
  }

  /** SHA-256; all zeros for a block of zeros. */
  byte[] digest() {
    return zero
        ? new byte[DIGEST_BYTES]
        : DigestUtils.digest(DigestUtils.getSha256Digest(), data());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
