package org.quorate.storage;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/**
 * The header of a qcow2 file (QEMU's docs/interop/qcow2.txt).
 *
 * @param virtualBytes the size the guest sees
 * @param backingAt the offset of the backing file's name; 0 when there is none
 * @param backingLength the length of that name in bytes
 * @param external whether it has an external data file
 */
public record QcowHeader(long virtualBytes, long backingAt, int backingLength, boolean external) {
  /** The number of bytes that {@link #parse} reads. */
  public static final int LENGTH = 80;

  private static final int MAGIC = 0x514649fb;
  private static final int VERSION_OFFSET = 4;
  private static final int BACKING_OFFSET = 8;
  private static final int BACKING_LENGTH_OFFSET = 16;
  private static final int SIZE_OFFSET = 24;
  private static final int FEATURES_OFFSET = 72;
  private static final int EXTERNAL = 4;

  /** Whether the image has a backing file. */
  public boolean backed() {
    return backingAt != 0;
  }

  /**
   * Refuses an external image that would expose another file of this host to its user.
   *
   * @param what the image, for the message
   */
  public void requireAlone(String what) {
    if (backed() || external) {
      throw new InvalidInput(
          backed()
              ? Message.of(
                  "image.has-base",
                  "{image} refers to another file, its backing file: convert it to a standalone image with 'qemu-img convert' on the source system",
                  what)
              : notStandalone(what));
    }
  }

  /** Whether the bytes begin with the qcow2 magic number, regardless of the image's size. */
  public static boolean isMarked(byte[] start) {
    return start.length >= LENGTH && ByteBuffer.wrap(start).getInt() == MAGIC;
  }

  /** Empty when these bytes do not begin a qcow2 file of a sane size. */
  public static Optional<QcowHeader> parse(byte[] start) {
    if (!isMarked(start)) {
      return Optional.empty();
    }
    ByteBuffer buffer = ByteBuffer.wrap(start);
    long size = buffer.getLong(SIZE_OFFSET);
    return size >= 0 && size <= DiskSize.MAX_BYTES
        ? Optional.of(
            new QcowHeader(
                size,
                buffer.getLong(BACKING_OFFSET),
                buffer.getInt(BACKING_LENGTH_OFFSET),
                buffer.getInt(VERSION_OFFSET) > 2
                    && (buffer.getLong(FEATURES_OFFSET) & EXTERNAL) != 0))
        : Optional.empty();
  }

  public static Message notStandalone(String what) {
    return Message.of(
        "image.not-standalone",
        "{image} refers to another file: convert it to a standalone image with 'qemu-img convert' on the source system",
        what);
  }
}
