package org.quorate.lab.pdu;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One element in ASN.1's basic encoding rules (X.690), as far as SNMP v1 uses them. */
final class Ber {
  static final int INTEGER = 0x02;
  static final int STRING = 0x04;
  static final int OID = 0x06;
  static final int SEQUENCE = 0x30;

  private static final int MORE = 0x80;

  final int tag;
  private final byte[] content;

  Ber(int tag, byte[] content) {
    this.tag = tag;
    this.content = content.clone();
  }

  static Ber integer(int value) {
    return new Ber(INTEGER, BigInteger.valueOf(value).toByteArray());
  }

  static Ber of(int tag, List<Ber> children) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    children.forEach(child -> out.writeBytes(child.encoded()));
    return new Ber(tag, out.toByteArray());
  }

  /** An object identifier below 1.3 whose numbers are below 16,384. */
  static Ber oid(int[] numbers) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(numbers[0] * 40 + numbers[1]);
    for (int number : Arrays.copyOfRange(numbers, 2, numbers.length)) {
      if (number >= MORE) {
        out.write(MORE | (number >> 7));
      }
      out.write(number & 0x7f);
    }
    return new Ber(OID, out.toByteArray());
  }

  /**
   * The elements that follow each other in these bytes.
   *
   * @throws IllegalArgumentException if they are truncated
   */
  static List<Ber> parse(byte[] bytes) {
    List<Ber> elements = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      int tag = octet(in);
      int length = octet(in);
      if (length >= MORE) {
        int octets = length - MORE;
        length = 0;
        for (int i = 0; i < octets; i++) {
          length = (length << 8) | octet(in);
        }
      }
      if (length < 0 || length > in.remaining()) {
        throw new IllegalArgumentException("truncated element");
      }
      byte[] content = new byte[length];
      in.get(content);
      elements.add(new Ber(tag, content));
    }
    return elements;
  }

  private static int octet(ByteBuffer in) {
    if (!in.hasRemaining()) {
      throw new IllegalArgumentException("truncated element");
    }
    return in.get() & 0xff;
  }

  /**
   * The elements in this one.
   *
   * @throws IllegalArgumentException unless there are that many
   */
  List<Ber> children(int count) {
    List<Ber> children = parse(content);
    if (children.size() != count) {
      throw new IllegalArgumentException(children.size() + " elements instead of " + count);
    }
    return children;
  }

  /** The numbers of an object identifier. */
  int[] numbers() {
    List<Integer> numbers = new ArrayList<>();
    int number = 0;
    for (byte octet : content) {
      number = (number << 7) | (octet & 0x7f);
      if ((octet & MORE) == 0) {
        numbers.addAll(numbers.isEmpty() ? List.of(number / 40, number % 40) : List.of(number));
        number = 0;
      }
    }
    return numbers.stream().mapToInt(Integer::intValue).toArray();
  }

  boolean sameAs(Ber other) {
    return tag == other.tag && Arrays.equals(content, other.content);
  }

  byte[] encoded() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length >= MORE) {
      out.write(MORE + 2);
      out.write(content.length >> 8);
    }
    out.write(content.length);
    out.writeBytes(content);
    return out.toByteArray();
  }
}
