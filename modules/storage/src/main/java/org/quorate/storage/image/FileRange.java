package org.quorate.storage.image;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/**
 * A whole file or device, or one member of an archive. The file is opened once, so checks and
 * qemu-img read the same file even if an upload replaces it. Members share the archive's
 * descriptor: close only what {@link #open} returned.
 */
public final class FileRange implements Closeable {
  private static final long WHOLE = Long.MAX_VALUE;

  private static final int SECTOR = 512;

  /** The file type bits of stat(2), and their value for a block device. */
  private static final int S_IFMT = 0xf000;

  private static final int S_IFBLK = 0x6000;

  private final OpenFile source;
  private final Path origin;
  private final long offset;

  /** In bytes; {@link #WHOLE} for a whole file. */
  private final long length;

  private final String label;

  private FileRange(OpenFile source, Path origin, long offset, long length, String label) {
    this.source = source;
    this.origin = origin;
    this.offset = offset;
    this.length = length;
    this.label = label;
  }

  /** Opens a whole file that messages call by its path. */
  public static FileRange open(Path path) throws IOException {
    return open(path, path.toString());
  }

  /**
   * Opens a whole file.
   *
   * @param label what messages call it
   * @throws InvalidInput if it is no regular file or block device; reading a pipe would never end
   */
  public static FileRange open(Path path, String label) throws IOException {
    if (!Files.isReadable(path)) {
      throw new InvalidInput(
          Message.of("image.not-on-node", "'{image}' cannot be read on this node", label));
    }
    if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()
        && !isBlockDevice(path)) {
      throw new InvalidInput(
          Message.of(
              "image.special-file",
              "'{image}' is neither a regular file nor a block device",
              label));
    }
    return new FileRange(new OpenFile(path), path.toAbsolutePath(), 0, WHOLE, label);
  }

  /** A part of it, readable until this is closed. */
  FileRange member(long position, long size, String name) {
    return new FileRange(source, origin, offset + position, size, label + "/" + name);
  }

  /** The path by which the file was opened. It may refer to another file by now. */
  public Path origin() {
    return origin;
  }

  /** Its name in messages. */
  public String label() {
    return label;
  }

  @Override
  public void close() {
    source.close();
  }

  boolean isBlockDevice() throws IOException {
    return isBlockDevice(source.path());
  }

  private static boolean isBlockDevice(Path path) throws IOException {
    return ((int) Files.getAttribute(path, "unix:mode") & S_IFMT) == S_IFBLK;
  }

  /** Its length in bytes; 0 for a device. */
  public long bytes() throws IOException {
    return length == WHOLE ? Files.size(source.path()) : length;
  }

  /** Up to {@code count} bytes from a position; fewer at its end. */
  public byte[] read(long position, int count) throws IOException {
    if (position < 0 || position >= length) {
      return new byte[0];
    }
    byte[] bytes = new byte[(int) Math.min(count, length - position)];
    int filled = 0;
    try (RandomAccessFile file = new RandomAccessFile(source.path().toFile(), "r")) {
      if (position > 0 && position >= bytes() && !isBlockDevice()) {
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

  /** The block node that exposes exactly these bytes, rounded up to a sector. */
  Map<String, Object> node() throws IOException {
    Map<String, Object> file = new LinkedHashMap<>();
    file.put("driver", isBlockDevice() ? "host_device" : "file");
    file.put("filename", source.path().toString());
    if (length == WHOLE) {
      return file;
    }
    long size = Math.ceilDiv(length, SECTOR) * SECTOR;
    return Map.of("driver", "raw", "offset", offset, "size", size, "file", file);
  }
}
