package org.quorate.storage.vma;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;

/**
 * Reads an uncompressed archive from its first byte to its last. It checks all that the format
 * allows: the checksums of the headers, and that each cluster is there exactly once. The data has
 * no checksum. Damage is reported as {@link InvalidInput}.
 */
public final class VmaReader {
  /** They carry nothing and compress to nothing, so a small file could hold billions. */
  private static final int MAX_EMPTY_EXTENTS = 1024;

  private static final int PERCENT = 100;

  private final String name;
  private final ReadableByteChannel source;
  private final VmaHeader header;
  private final @Nullable VmaDevice[] devices = new VmaDevice[VmaHeader.SLOTS];
  private final SeenClusters seen = new SeenClusters();
  private final long clusters;

  // These advance with each extent.
  private long position;
  private long clustersRead;
  private int emptyExtents;

  /**
   * Reads the header.
   *
   * @param name of the archive, for messages
   * @param source stays open
   */
  public VmaReader(String name, ReadableByteChannel source) throws IOException {
    this.name = name;
    this.source = source;
    try {
      byte[] start = new byte[VmaHeader.START_BYTES];
      fill(ByteBuffer.wrap(start));
      byte[] whole = Arrays.copyOf(start, VmaHeader.length(start));
      fill(ByteBuffer.wrap(whole).position(start.length));
      header = VmaHeader.parse(whole);
    } catch (Malformed fault) {
      throw damaged(name, ErrorText.message(fault));
    }
    header.devices().forEach(device -> devices[device.number()] = device);
    clusters = header.devices().stream().mapToLong(VmaDevice::clusters).sum();
  }

  /** The error for a fault in an archive. */
  public static InvalidInput damaged(String name, Message why) {
    return new InvalidInput(
        Message.of(
            "archive.damaged",
            "backup '{name}' is damaged: {why}. Use another backup or another copy of it",
            name,
            why));
  }

  public VmaHeader header() {
    return header;
  }

  /** The share of the clusters that were read. */
  public int percent() {
    return (int) (clustersRead * PERCENT / Math.max(1, clusters));
  }

  /**
   * Reads the next extent.
   *
   * @return false at the end of a complete archive
   */
  public boolean next(VmaExtent into) throws IOException {
    try {
      ByteBuffer fields = ByteBuffer.allocate(VmaExtent.HEADER_BYTES);
      long at = position;
      if (!tryFill(fields)) {
        if (position > at) {
          throw truncated();
        }
        requireComplete();
        return false;
      }
      requireIntact(fields, at);
      list(fields, at, into);
      ByteBuffer data = into.room();
      if (data.remaining() / VmaExtent.BLOCK_BYTES != fields.getChar(VmaExtent.BLOCK_COUNT_AT)) {
        throw faulty(at, Message.of("vma.extent.block-count", "has a wrong block count"));
      }
      fill(data);
      return true;
    } catch (Malformed fault) {
      throw damaged(name, ErrorText.message(fault));
    }
  }

  private void requireIntact(ByteBuffer fields, long at) throws Malformed {
    if (fields.getInt(0) != VmaExtent.MAGIC) {
      throw faulty(at, Message.of("vma.extent.header", "has no valid header"));
    }
    if (!Md5Field.matches(fields.array(), VmaExtent.CHECKSUM_AT)) {
      throw faulty(at, Message.of("vma.extent.checksum", "does not match its checksum"));
    }
    UUID id =
        new UUID(fields.getLong(VmaExtent.ID_AT), fields.getLong(VmaExtent.ID_AT + Long.BYTES));
    if (!id.equals(header.id())) {
      throw faulty(at, Message.of("vma.extent.foreign", "belongs to another archive"));
    }
  }

  private void list(ByteBuffer fields, long at, VmaExtent into) throws Malformed {
    into.clear();
    long before = clustersRead;
    for (int index = 0; index < VmaExtent.ENTRIES; index++) {
      int entry = VmaExtent.ENTRIES_AT + index * VmaExtent.ENTRY_BYTES;
      int number = Byte.toUnsignedInt(fields.get(entry + VmaExtent.ENTRY_DEVICE_AT));
      if (number == 0) {
        continue;
      }
      VmaDevice device = devices[number];
      if (device == null) {
        throw faulty(
            at, Message.of("vma.extent.device", "refers to the unknown device {number}", number));
      }
      long cluster = Integer.toUnsignedLong(fields.getInt(entry + VmaExtent.ENTRY_CLUSTER_AT));
      seen.add(device, cluster);
      into.add(device, cluster, fields.getChar(entry));
      clustersRead++;
    }
    if (clustersRead == before && ++emptyExtents > MAX_EMPTY_EXTENTS) {
      throw new Malformed(
          Message.of(
              "vma.empty-extents",
              "it exceeds the limit of {max} empty extents",
              MAX_EMPTY_EXTENTS));
    }
  }

  private void requireComplete() throws Malformed {
    for (VmaDevice device : header.devices()) {
      long count = seen.count(device);
      if (count < device.clusters() && !(device.isMemory() && count == 0)) {
        throw new Malformed(
            Message.of(
                "vma.incomplete",
                "it is truncated or incomplete: it has only {count} of the {clusters} clusters of '{name}'",
                count,
                device.clusters(),
                Quoted.of(device.name())));
      }
    }
  }

  private void fill(ByteBuffer buffer) throws IOException, Malformed {
    if (!tryFill(buffer)) {
      throw truncated();
    }
  }

  /** Returns false if the archive ends first. */
  private boolean tryFill(ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      int count = source.read(buffer);
      if (count < 0) {
        return false;
      }
      position += count;
    }
    return true;
  }

  private Malformed truncated() {
    return new Malformed(
        Message.of("archive.truncated-at", "it is truncated at byte {offset}", position));
  }

  private static Malformed faulty(long at, Message why) {
    return new Malformed(
        Message.of("vma.extent.faulty", "the extent at byte {offset} {why}", at, why));
  }
}
