package org.quorate.storage.vma;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.storage.DiskSize;

/**
 * The header of an archive: fixed tables, then a buffer of the names and files that they point to.
 * Numbers are big-endian, except the lengths in that buffer.
 *
 * @param id repeated in each extent
 * @param createdSeconds Unix time
 * @param files the guest's configuration files, by name
 */
public record VmaHeader(
    UUID id, long createdSeconds, SequencedMap<String, byte[]> files, List<VmaDevice> devices) {
  /** The format stores a file's length in 16 bits. */
  public static final int MAX_FILE_BYTES = 0xffff;

  /** The bytes that hold the magic number, the version and the header's length. */
  static final int START_BYTES = 60;

  /** Ample for a guest's two files and the names of its disks. */
  private static final int MAX_BYTES = 1 << 20;

  private static final byte[] MAGIC = {'V', 'M', 'A', 0};
  private static final int VERSION = 1;
  private static final int VERSION_AT = 4;
  private static final int ID_AT = 8;
  private static final int CREATED_AT = 24;
  private static final int CHECKSUM_AT = 32;
  private static final int BLOBS_OFFSET_AT = 48;
  private static final int BLOBS_LENGTH_AT = 52;
  private static final int LENGTH_AT = 56;
  private static final int FILE_NAMES_AT = 2044;
  private static final int FILE_CONTENTS_AT = 3068;
  private static final int DEVICES_AT = 4096;
  private static final int DEVICE_BYTES = 32;
  private static final int DEVICE_SIZE_AT = 8;
  private static final int TABLES_END = 12_288;
  private static final int SECTOR_BYTES = 512;

  /** The number of entries in each table. */
  static final int SLOTS = 256;

  /** Whether these first bytes of a file are those of an uncompressed archive. */
  public static boolean hasMagic(byte[] start) {
    return start.length >= MAGIC.length
        && Arrays.equals(start, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  /** A lower bound for the number of extents that hold the disks. */
  public long minExtents() {
    return Math.ceilDiv(
        devices.stream().filter(one -> !one.isMemory()).mapToLong(VmaDevice::clusters).sum(),
        VmaExtent.ENTRIES);
  }

  /** The length of the whole header, from its first {@link #START_BYTES}. */
  static int length(byte[] start) throws Malformed {
    ByteBuffer fields = ByteBuffer.wrap(start);
    if (!hasMagic(start)) {
      throw new Malformed(Message.of("vma.no-header", "it does not begin with a VMA header"));
    }
    if (fields.getInt(VERSION_AT) != VERSION) {
      throw new Malformed(
          Message.of(
              "vma.version",
              "its format version is {version}, but only 1 is supported",
              unsigned(fields, VERSION_AT)));
    }
    long length = unsigned(fields, LENGTH_AT);
    if (length < TABLES_END || length > MAX_BYTES || length % SECTOR_BYTES != 0) {
      throw new Malformed(
          Message.of(
              "vma.header-length",
              "its header has the invalid length {length} (the limit is {max})",
              length,
              MAX_BYTES));
    }
    return (int) length;
  }

  static VmaHeader parse(byte[] header) throws Malformed {
    if (!Md5Field.matches(header, CHECKSUM_AT)) {
      throw new Malformed(
          Message.of("vma.header-checksum", "its header does not match its checksum"));
    }
    ByteBuffer fields = ByteBuffer.wrap(header);
    long offset = unsigned(fields, BLOBS_OFFSET_AT);
    long length = unsigned(fields, BLOBS_LENGTH_AT);
    if (offset < TABLES_END || offset + length > header.length) {
      throw new Malformed(
          Message.of("vma.files-outside", "the names and files lie outside its header"));
    }
    ByteBuffer blobs = fields.slice((int) offset, (int) length).order(ByteOrder.LITTLE_ENDIAN);
    return new VmaHeader(
        new UUID(fields.getLong(ID_AT), fields.getLong(ID_AT + Long.BYTES)),
        fields.getLong(CREATED_AT),
        files(fields, blobs),
        devices(fields, blobs));
  }

  private static SequencedMap<String, byte[]> files(ByteBuffer fields, ByteBuffer blobs)
      throws Malformed {
    SequencedMap<String, byte[]> files = new LinkedHashMap<>();
    long total = 0;
    for (int slot = 0; slot < SLOTS; slot++) {
      long nameAt = unsigned(fields, FILE_NAMES_AT + slot * Integer.BYTES);
      if (nameAt != 0) {
        String name = name(blobs, nameAt);
        byte[] content = blob(blobs, unsigned(fields, FILE_CONTENTS_AT + slot * Integer.BYTES));
        total += content.length;
        if (total > MAX_BYTES) {
          throw new Malformed(
              Message.of(
                  "vma.files-too-large", "its files exceed the limit of {max} bytes", MAX_BYTES));
        }
        if (files.put(name, content) != null) {
          throw new Malformed(
              Message.of(
                  "vma.duplicate-file", "it contains the file '{name}' twice", Quoted.of(name)));
        }
      }
    }
    return files;
  }

  private static List<VmaDevice> devices(ByteBuffer fields, ByteBuffer blobs) throws Malformed {
    List<VmaDevice> devices = new ArrayList<>();
    for (int number = 1; number < SLOTS; number++) {
      int at = DEVICES_AT + number * DEVICE_BYTES;
      if (fields.getInt(at) == 0) {
        continue;
      }
      String name = name(blobs, unsigned(fields, at));
      long bytes = fields.getLong(at + DEVICE_SIZE_AT);
      if (bytes < 0 || bytes > DiskSize.MAX_BYTES) {
        throw new Malformed(
            Message.of(
                "vma.device-too-large",
                "the size of '{name}' ({bytes} bytes) exceeds the limit of 128 TiB",
                Quoted.of(name),
                Long.toUnsignedString(bytes)));
      }
      if (devices.stream().anyMatch(other -> other.name().equals(name))) {
        throw new Malformed(
            Message.of(
                "vma.duplicate-device", "it contains the device '{name}' twice", Quoted.of(name)));
      }
      devices.add(new VmaDevice(number, name, bytes));
    }
    return List.copyOf(devices);
  }

  private static String name(ByteBuffer blobs, long at) throws Malformed {
    byte[] name = blob(blobs, at);
    if (name.length == 0 || name.length > SLOTS || name[name.length - 1] != 0) {
      throw new Malformed(Message.of("vma.invalid-name", "its header has an invalid name"));
    }
    return new String(name, 0, name.length - 1, StandardCharsets.UTF_8);
  }

  private static byte[] blob(ByteBuffer blobs, long at) throws Malformed {
    long start = at + Short.BYTES;
    if (at == 0
        || start > blobs.limit()
        || start + Short.toUnsignedInt(blobs.getShort((int) at)) > blobs.limit()) {
      throw new Malformed(Message.of("vma.file-outside", "a name or file lies outside its header"));
    }
    byte[] content = new byte[Short.toUnsignedInt(blobs.getShort((int) at))];
    blobs.get((int) start, content);
    return content;
  }

  private static long unsigned(ByteBuffer fields, int at) {
    return Integer.toUnsignedLong(fields.getInt(at));
  }

  /** The header as it is stored. */
  byte[] bytes() {
    ByteBuffer tables = ByteBuffer.allocate(TABLES_END);
    ByteArrayOutputStream blobs = new ByteArrayOutputStream();
    blobs.write(0); // the offset 0 marks a free slot
    int at = 0;
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      if (file.getValue().length > MAX_FILE_BYTES) {
        throw new Refused(
            Message.of(
                "archive.vma-file-too-large",
                "cannot write a VMA archive: '{file}' exceeds the format's limit of {max} bytes. Shorten it, or use the format tar",
                file.getKey(),
                MAX_FILE_BYTES));
      }
      tables.putInt(FILE_NAMES_AT + at, append(blobs, terminated(file.getKey())));
      tables.putInt(FILE_CONTENTS_AT + at, append(blobs, file.getValue()));
      at += Integer.BYTES;
    }
    for (VmaDevice device : devices) {
      int entry = DEVICES_AT + device.number() * DEVICE_BYTES;
      tables.putInt(entry, append(blobs, terminated(device.name())));
      tables.putLong(entry + DEVICE_SIZE_AT, device.bytes());
    }
    int length = TABLES_END + Math.ceilDiv(blobs.size(), SECTOR_BYTES) * SECTOR_BYTES;
    tables
        .put(0, MAGIC)
        .putInt(VERSION_AT, VERSION)
        .putLong(ID_AT, id.getMostSignificantBits())
        .putLong(ID_AT + Long.BYTES, id.getLeastSignificantBits())
        .putLong(CREATED_AT, createdSeconds)
        .putInt(BLOBS_OFFSET_AT, TABLES_END)
        .putInt(BLOBS_LENGTH_AT, blobs.size())
        .putInt(LENGTH_AT, length);
    byte[] header = Arrays.copyOf(tables.array(), length);
    System.arraycopy(blobs.toByteArray(), 0, header, TABLES_END, blobs.size());
    Md5Field.fill(header, CHECKSUM_AT);
    return header;
  }

  private static byte[] terminated(String name) {
    return (name + "\0").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the blob's offset. */
  private static int append(ByteArrayOutputStream blobs, byte[] content) {
    int at = blobs.size();
    blobs.write(content.length);
    blobs.write(content.length >> Byte.SIZE);
    blobs.writeBytes(content);
    return at;
  }
}
