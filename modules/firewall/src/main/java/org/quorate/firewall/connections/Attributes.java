package org.quorate.firewall.connections;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.Stream;

/** A sequence of netlink attributes. Headers are in the host's byte order, values big-endian. */
final class Attributes {
  private static final int HEADER = 4;
  private static final int NESTED = 0x8000;
  private static final int TYPE_MASK = 0x3fff;

  private Attributes() {}

  /** The value at a path of nested types; no bytes if there is none. */
  static byte[] find(byte[] sequence, int... path) {
    byte[] value = sequence;
    for (int type : path) {
      value = child(value, type);
    }
    return value;
  }

  private static byte[] child(byte[] sequence, int type) {
    ByteBuffer headers = ByteBuffer.wrap(sequence).order(ByteOrder.nativeOrder());
    for (int at = 0; at + HEADER <= sequence.length; ) {
      int length = Math.max(HEADER, headers.getChar(at));
      if ((headers.getChar(at + 2) & TYPE_MASK) == type) {
        return Arrays.copyOfRange(sequence, at + HEADER, at + length);
      }
      at += aligned(length);
    }
    return new byte[0];
  }

  /** As {@link #find}; 0 if there is none. */
  static int number(byte[] sequence, int... path) {
    return new BigInteger(1, find(sequence, path)).intValue();
  }

  static byte[] of(int type, byte[] value) {
    int length = HEADER + value.length;
    return ByteBuffer.allocate(aligned(length))
        .order(ByteOrder.nativeOrder())
        .putShort((short) length)
        .putShort((short) type)
        .put(value)
        .array();
  }

  static byte[] of(int type, int bytes, long value) {
    return of(type, bytes, BigInteger.valueOf(value));
  }

  static byte[] of(int type, int bytes, BigInteger value) {
    return of(
        type, Arrays.copyOfRange(value.setBit(bytes * Byte.SIZE).toByteArray(), 1, bytes + 1));
  }

  static byte[] nested(int type, byte[]... children) {
    return of(type | NESTED, join(children));
  }

  static byte[] join(byte[]... attributes) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Stream.of(attributes).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static int aligned(int length) {
    return Math.ceilDiv(length, HEADER) * HEADER;
  }
}
