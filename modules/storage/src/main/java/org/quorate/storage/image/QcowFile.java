package org.quorate.storage.image;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.storage.DiskSize;
import org.quorate.storage.QcowHeader;

/**
 * The metadata of a qcow2 file.
 *
 * @param size the size the guest sees
 * @param backing the backing file's name, as written in the header
 * @param backingFormat the declared format of the backing file
 * @param external whether it has an external data file
 */
public record QcowFile(
    DiskSize size, Optional<String> backing, Optional<String> backingFormat, boolean external) {
  /** The limits of QEMU's docs/interop/qcow2.txt: the name is in the first cluster. */
  private static final int MAX_NAME = 1023;

  private static final long MAX_CLUSTER = 2 << 20;

  private static final int VERSION_AT = 4;
  private static final int VERSION_2_LENGTH = 72;
  private static final int HEADER_LENGTH_AT = 100;
  private static final int BACKING_FORMAT_EXTENSION = 0xe2792aca;

  public static QcowFile read(Path path) throws IOException {
    QcowHeader header =
        QcowHeader.parse(bytes(path, 0, QcowHeader.LENGTH)).orElseThrow(() -> broken(path));
    Optional<String> backing = Optional.empty();
    Optional<String> format = Optional.empty();
    if (header.backed()) {
      boolean sane =
          header.backingAt() > 0
              && header.backingAt() < MAX_CLUSTER
              && header.backingLength() > 0
              && header.backingLength() <= MAX_NAME;
      if (!sane) {
        throw broken(path);
      }
      byte[] name = bytes(path, header.backingAt(), header.backingLength());
      backing = Optional.of(new String(name, StandardCharsets.UTF_8));
      format = backingFormat(ByteBuffer.wrap(bytes(path, 0, (int) header.backingAt())));
    }
    return new QcowFile(new DiskSize(header.virtualBytes()), backing, format, header.external());
  }

  /** From the header extensions, which are between the header and the backing file's name. */
  private static Optional<String> backingFormat(ByteBuffer head) {
    boolean version3 = head.limit() >= HEADER_LENGTH_AT + 4 && head.getInt(VERSION_AT) > 2;
    long at = version3 ? Integer.toUnsignedLong(head.getInt(HEADER_LENGTH_AT)) : VERSION_2_LENGTH;
    while (at + Long.BYTES <= head.limit() && head.getInt((int) at) != 0) {
      int type = head.getInt((int) at);
      long length = Integer.toUnsignedLong(head.getInt((int) at + Integer.BYTES));
      at += Long.BYTES;
      if (type == BACKING_FORMAT_EXTENSION && at + length <= head.limit()) {
        return Optional.of(
            new String(head.array(), (int) at, (int) length, StandardCharsets.UTF_8));
      }
      at += Math.ceilDiv(length, Long.BYTES) * Long.BYTES;
    }
    return Optional.empty();
  }

  /** Avoids a channel, which an interrupt would close: a stopped task still has to clean up. */
  private static byte[] bytes(Path path, long from, int length) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      in.skipNBytes(from);
      return in.readNBytes(length);
    } catch (EOFException shorter) {
      throw broken(path);
    }
  }

  private static IOException broken(Path path) {
    return new IOException("'" + path + "' is not a qcow2 file");
  }
}
