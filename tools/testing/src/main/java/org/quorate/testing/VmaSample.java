package org.quorate.testing;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Builds VMA archives from the format's description alone. It shares no code with the product's
 * writer, and uses the freedoms that the writer does not: any order, mixed devices, unused entries
 * anywhere, and stored blocks of zeros.
 */
public final class VmaSample {
  public static final int CLUSTER = 65_536;
  private static final int BLOCK = 4096;
  private static final byte[] ID = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  /** An entry of an extent; device 0 marks it as unused. */
  public record Entry(int device, int cluster) {}

  private final ByteBuffer tables = ByteBuffer.allocate(12_288);
  private final ByteArrayOutputStream blobs = new ByteArrayOutputStream();

  /** By device number. */
  private final byte[][] contents = new byte[256][];

  private int files;

  public VmaSample() {
    blobs.write(0);
  }

  /** Content with runs of data and of zeros that begin anywhere. */
  public static byte[] content(int bytes, Random random) {
    byte[] content = new byte[bytes];
    random.nextBytes(content);
    for (int at = random.nextInt(CLUSTER); at < bytes; at += random.nextInt(2 * CLUSTER)) {
      int end = Math.min(bytes, at + random.nextInt(3 * CLUSTER));
      Arrays.fill(content, at, end, (byte) 0);
      at = end;
    }
    return content;
  }

  public VmaSample file(String name, String text) {
    tables.putInt(2044 + 4 * files, blob(name + "\0")).putInt(3068 + 4 * files, blob(text));
    files++;
    return this;
  }

  public VmaSample device(int number, String name, byte[] content) {
    contents[number] = content;
    return claim(number, name, content.length);
  }

  /** A device of zeros, for which {@link #extents} makes no entries. */
  public VmaSample claim(int number, String name, long bytes) {
    tables.putInt(4096 + 32 * number, blob(name + "\0")).putLong(4104 + 32 * number, bytes);
    return this;
  }

  private int blob(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int at = blobs.size();
    blobs.write(bytes.length % 256);
    blobs.write(bytes.length / 256);
    blobs.writeBytes(bytes);
    return at;
  }

  /** The header, with the length of its blob buffer rounded up as the description has it. */
  public byte[] header() {
    int padded = (blobs.size() + 511) / 512 * 512;
    ByteBuffer header = ByteBuffer.allocate(12_288 + padded);
    header.put(tables.array()).put(blobs.toByteArray());
    header.put(0, new byte[] {'V', 'M', 'A', 0, 0, 0, 0, 1}).put(8, ID).putLong(24, 1_600_000_000);
    header.putInt(48, 12_288).putInt(52, padded).putInt(56, header.capacity());
    return sealed(header.array(), 32);
  }

  /** Every cluster once, shuffled, in extents of any length. */
  public List<byte[]> extents(Random random) {
    List<Entry> entries = new ArrayList<>();
    for (int device = 1; device < contents.length; device++) {
      for (int at = 0; contents[device] != null && at < contents[device].length; at += CLUSTER) {
        entries.add(new Entry(device, at / CLUSTER));
      }
    }
    if (random.nextInt(4) > 0) {
      Collections.shuffle(entries, random);
    }
    List<byte[]> extents = new ArrayList<>();
    for (int from = 0; from < entries.size(); ) {
      int to = Math.min(entries.size(), from + 1 + random.nextInt(random.nextBoolean() ? 59 : 4));
      List<Entry> own = new ArrayList<>(entries.subList(from, to));
      if (own.size() < 59) {
        own.add(random.nextInt(own.size()), new Entry(0, 0));
      }
      extents.add(extent(own));
      from = to;
    }
    return extents;
  }

  public byte[] extent(List<Entry> entries) {
    ByteBuffer header = ByteBuffer.allocate(512);
    header.put("VMAE".getBytes(StandardCharsets.US_ASCII)).put(8, ID).position(40);
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (Entry entry : entries) {
      byte[] content = contents[entry.device()];
      int mask = 0;
      for (int bit = 0; bit < 16 && content != null; bit++) {
        int at =
            Math.clamp((long) entry.cluster() * CLUSTER + (long) bit * BLOCK, 0, content.length);
        byte[] block = Arrays.copyOfRange(content, at, at + BLOCK);
        if (entry.cluster() % 5 == 3 || !Arrays.equals(block, new byte[BLOCK])) {
          mask |= 1 << bit;
          data.writeBytes(block);
        }
      }
      header.putShort((short) mask).putShort((short) entry.device()).putInt(entry.cluster());
    }
    header.putShort(6, (short) (data.size() / BLOCK));
    return joined(sealed(header.array(), 24), List.of(data.toByteArray()));
  }

  /** A whole archive. */
  public byte[] bytes(Random random) {
    return joined(header(), extents(random));
  }

  public static byte[] joined(byte[] first, List<byte[]> rest) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(first);
    rest.forEach(all::writeBytes);
    return all.toByteArray();
  }

  /** Sets the checksum at that position of a header, and returns the header. */
  public static byte[] sealed(byte[] header, int at) {
    Arrays.fill(header, at, at + 16, (byte) 0);
    try {
      System.arraycopy(MessageDigest.getInstance("MD5").digest(header), 0, header, at, 16);
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
    return header;
  }
}
