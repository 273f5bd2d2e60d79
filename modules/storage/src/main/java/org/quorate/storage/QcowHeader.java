package org.quorate.storage;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.quorate.model.InvalidInput;

/**
 * The first bytes of a qcow2 file (QEMU's docs/interop/qcow2.txt).
 *
 * @param virtualBytes the size the guest sees
 * @param backingAt where in the file the name of another one is, which it shows where it holds
 *     nothing itself; 0 when there is none
 * @param backingLength how many bytes that name has
 * @param external whether its content is in another file
 */
public record QcowHeader(long virtualBytes, long backingAt, int backingLength, boolean external) {
  /** How much of the file {@link #parse} looks at. */
  public static final int LENGTH = 80;

  private static final int MAGIC = 0x514649fb;
  private static final int VERSION_OFFSET = 4;
  private static final int BACKING_OFFSET = 8;
  private static final int BACKING_LENGTH_OFFSET = 16;
  private static final int SIZE_OFFSET = 24;
  private static final int FEATURES_OFFSET = 72;
  private static final int EXTERNAL = 4;

  /** Whether it shows another file where it holds nothing itself. */
  public boolean backed() {
    return backingAt != 0;
  }

  /**
   * Refuses an image from outside that would show its user another file of this host.
   *
   * @param what the image, for the message
   */
  public void requireAlone(String what) {
    if (backed() || external) {
      throw new InvalidInput(
          what
              + " refers to another file"
              + (backed() ? ", its backing file" : "")
              + ": convert it to a standalone image with 'qemu-img convert' on the source system");
    }
  }

  /** Whether these bytes begin as a qcow2 file does, of whatever size. */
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
}
