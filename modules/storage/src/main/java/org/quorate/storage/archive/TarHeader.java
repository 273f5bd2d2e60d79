package org.quorate.storage.archive;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The block before a file in a tar archive (POSIX ustar). Sizes of 8 GiB and more are binary, as
 * GNU tar, BSD tar and others read and write them.
 *
 * @param withDigests whether the header announces that the archive contains digests
 */
record TarHeader(String name, long bytes, boolean withDigests) {
  static final int LENGTH = 512;

  /** Two blocks of zeros end an archive. */
  static final int END_LENGTH = 2 * LENGTH;

  /** In the field for the owner's group name, which 0.2.0 leaves empty and ignores. */
  private static final String WITH_DIGESTS = "quorate-sha256";

  private static final int GROUP_AT = 297;
  private static final int GROUP = 32;

  private static final int NAME = 100;
  private static final int SIZE_AT = 124;
  private static final int SUM_AT = 148;
  private static final int SUM = 8;
  private static final int KIND_AT = 156;
  private static final int MAGIC_AT = 257;
  private static final int BINARY = 0x80;
  private static final long LARGEST_TEXT = (8L << 30) - 1;

  /** The length in whole blocks. */
  static long padded(long bytes) {
    return (bytes + LENGTH - 1) / LENGTH * LENGTH;
  }

  byte[] bytes(long changedSeconds) {
    ByteBuffer block = ByteBuffer.allocate(LENGTH);
    put(block, 0, name);
    put(block, NAME, "0000600\0" + "0000000\0" + "0000000\0");
    if (bytes <= LARGEST_TEXT) {
      put(block, SIZE_AT, octal(bytes));
    } else {
      block.put(SIZE_AT, (byte) BINARY).putLong(SIZE_AT + 4, bytes);
    }
    put(block, SIZE_AT + 12, octal(changedSeconds));
    put(block, SUM_AT, " ".repeat(SUM));
    put(block, KIND_AT, "0");
    put(block, MAGIC_AT, "ustar\0" + "00");
    put(block, GROUP_AT, withDigests ? WITH_DIGESTS : "");
    put(block, SUM_AT, String.format(Locale.ROOT, "%06o\0 ", sum(block.array())));
    return block.array();
  }

  private static String octal(long number) {
    return String.format(Locale.ROOT, "%011o\0", number);
  }

  private static void put(ByteBuffer block, int at, String text) {
    block.put(at, text.getBytes(StandardCharsets.US_ASCII));
  }

  /** The checksum of all header bytes, with the checksum field taken as blanks. */
  private static int sum(byte[] block) {
    int sum = SUM * ' ';
    for (int i = 0; i < block.length; i++) {
      sum += i >= SUM_AT && i < SUM_AT + SUM ? 0 : block[i] & 0xff;
    }
    return sum;
  }

  /** Empty when the block is not the header of an ordinary file. */
  static Optional<TarHeader> parse(byte[] block) {
    try {
      boolean file = block[KIND_AT] == '0' || block[KIND_AT] == 0;
      if (!file || Integer.parseInt(text(block, SUM_AT, SUM), 8) != sum(block)) {
        return Optional.empty();
      }
      long size =
          (block[SIZE_AT] & BINARY) == 0
              ? Long.parseLong(text(block, SIZE_AT, 12), 8)
              : ByteBuffer.wrap(block).getLong(SIZE_AT + 4);
      boolean withDigests = text(block, GROUP_AT, GROUP).equals(WITH_DIGESTS);
      return Optional.of(new TarHeader(text(block, 0, NAME), size, withDigests))
          .filter(h -> h.bytes >= 0);
    } catch (NumberFormatException none) {
      return Optional.empty();
    }
  }

  private static String text(byte[] block, int at, int length) {
    String field =
        new String(Arrays.copyOfRange(block, at, at + length), StandardCharsets.ISO_8859_1);
    int end = field.indexOf('\0');
    return (end < 0 ? field : field.substring(0, end)).strip();
  }
}
