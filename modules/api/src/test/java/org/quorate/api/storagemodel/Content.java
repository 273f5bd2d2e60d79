package org.quorate.api.storagemodel;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a guest reads from a disk. Every write fills whole blocks with one byte, its pattern, so one
 * character for each block describes the disk exactly.
 */
record Content(String blocks) {
  /** Half a qcow2 cluster and half a bitmap granule, so that partial ones occur. */
  static final int BLOCK_BYTES = 32 << 10;

  static final int BLOCKS_PER_MIB = (1 << 20) / BLOCK_BYTES;

  /** A block whose bytes differ from each other, which no write produces. */
  private static final char GARBAGE = 256;

  /** A block of a backup whose chunk is damaged. */
  private static final char UNKNOWN = 257;

  /** A volume that exists, and is no disk or cannot be read. */
  static final Content UNREADABLE = new Content("");

  /** A range of blocks that is filled with a pattern from 1 to 255. */
  record Write(int pattern, int firstBlock, int blocks) {
    long offset() {
      return (long) firstBlock * BLOCK_BYTES;
    }

    int length() {
      return blocks * BLOCK_BYTES;
    }

    /** The command of qemu-io. */
    @Override
    public String toString() {
      return "write -P 0x%02x %dk %dk".formatted(pattern, offset() >> 10, length() >> 10);
    }
  }

  static Content zeros(int mebibytes) {
    return new Content("\0".repeat(mebibytes * BLOCKS_PER_MIB));
  }

  static Content unknown(long bytes) {
    return new Content(String.valueOf(UNKNOWN).repeat((int) (bytes / BLOCK_BYTES)));
  }

  /** Whether all blocks are equal that are not unknown. */
  boolean mayBe(Content other) {
    return size() == other.size()
        && IntStream.range(0, size())
            .allMatch(
                at -> blocks.charAt(at) == UNKNOWN || blocks.charAt(at) == other.blocks.charAt(at));
  }

  static Content of(byte[] bytes) {
    StringBuilder blocks = new StringBuilder();
    for (int from = 0; from < bytes.length; from += BLOCK_BYTES) {
      int to = from + BLOCK_BYTES;
      boolean uniform =
          to <= bytes.length && Arrays.equals(bytes, from, to - 1, bytes, from + 1, to);
      blocks.append(uniform ? (char) (bytes[from] & 0xff) : GARBAGE);
    }
    return new Content(blocks.toString());
  }

  Content with(Write write) {
    char[] changed = blocks.toCharArray();
    int from = write.firstBlock();
    Arrays.fill(changed, from, from + write.blocks(), (char) write.pattern());
    return new Content(new String(changed));
  }

  Content grownBy(int mebibytes) {
    return new Content(blocks + zeros(mebibytes).blocks);
  }

  /** Without the zeros at its end. */
  Content trimmed() {
    return new Content(blocks.replaceFirst("\0+\\z", ""));
  }

  int size() {
    return blocks.length();
  }

  /** The patterns of the writes that it shows. */
  Set<Integer> patterns() {
    return blocks.chars().filter(c -> c != 0 && c != GARBAGE).boxed().collect(Collectors.toSet());
  }

  /** Runs of equal blocks: {@code [64k 0x01, 960k 0x00]}. */
  @Override
  public String toString() {
    List<String> runs = new ArrayList<>();
    for (int from = 0, to = 0; from < size(); from = to) {
      char pattern = blocks.charAt(from);
      while (to < size() && blocks.charAt(to) == pattern) {
        to++;
      }
      String name = pattern >= GARBAGE ? "garbage" : "0x%02x".formatted((int) pattern);
      runs.add((to - from) * (BLOCK_BYTES >> 10) + "k " + name);
    }
    return runs.isEmpty() ? "[unreadable]" : runs.toString();
  }
}
