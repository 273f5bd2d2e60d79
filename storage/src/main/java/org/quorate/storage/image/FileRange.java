package org.quorate.storage.image;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.quorate.model.InvalidInput;

/**
 * A whole file or device, or one member of an archive.
 *
 * @param length in bytes; {@link #WHOLE} for a whole file
 * @param label what messages call it
 */
public record FileRange(Path path, long offset, long length, String label) {
  static final long WHOLE = Long.MAX_VALUE;

  private static final int SECTOR = 512;

  /** The file type bits of stat(2), and their value for a block device. */
  private static final int S_IFMT = 0xf000;

  private static final int S_IFBLK = 0x6000;

  /**
   * A whole file.
   *
   * @throws InvalidInput if it is no regular file or block device; reading a pipe would never end
   */
  public static FileRange of(Path path, String label) throws IOException {
    if (!Files.isReadable(path)) {
      throw new InvalidInput("'" + label + "' cannot be read on this node");
    }
    if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()
        && !isBlockDevice(path)) {
      throw new InvalidInput("'" + label + "' is neither a regular file nor a block device");
    }
    return new FileRange(path.toAbsolutePath(), 0, WHOLE, label);
  }

  static boolean isBlockDevice(Path path) throws IOException {
    return ((int) Files.getAttribute(path, "unix:mode") & S_IFMT) == S_IFBLK;
  }

  /** Its length in bytes; 0 for a device. */
  public long bytes() throws IOException {
    return length == WHOLE ? Files.size(path) : length;
  }

  /** Up to {@code count} bytes from a position; fewer at its end. */
  public byte[] read(long position, int count) throws IOException {
    if (position < 0 || position >= length) {
      return new byte[0];
    }
    byte[] bytes = new byte[(int) Math.min(count, length - position)];
    int filled = 0;
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      if (position > 0 && position >= bytes() && Files.isRegularFile(path)) {
        return new byte[0];
      }
      file.seek(offset + position);
      for (int read = 0; read >= 0 && filled < bytes.length; ) {
        filled += read;
        read = file.read(bytes, filled, bytes.length - filled);
      }
    }
    return Arrays.copyOf(bytes, filled);
  }

  /** The block node that shows exactly these bytes, rounded up to a sector. */
  Map<String, Object> node() throws IOException {
    Map<String, Object> file = new LinkedHashMap<>();
    file.put("driver", isBlockDevice(path) ? "host_device" : "file");
    file.put("filename", path.toString());
    if (length == WHOLE) {
      return file;
    }
    long size = Math.ceilDiv(length, SECTOR) * SECTOR;
    return Map.of("driver", "raw", "offset", offset, "size", size, "file", file);
  }
}
