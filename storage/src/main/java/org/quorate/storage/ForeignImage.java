package org.quorate.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import org.quorate.model.InvalidInput;

/**
 * A disk's image from elsewhere, looked at before any program opens it: one that names other files
 * would show them to whoever gets the disk.
 *
 * @param format as QEMU names it
 */
public record ForeignImage(Path path, String format) {
  private static final int LOOKED_AT = 4096;
  private static final byte[] VMDK = {'K', 'D', 'M', 'V'};
  private static final int VMDK_CAPACITY = 12;

  /** QEMU reads it, and follows what stands there when the capacity is 0. */
  private static final int VMDK_DESCRIPTOR = 28;

  private static final int SECTOR = 512;
  private static final int MAX_DESCRIPTOR = 64 << 10;

  /**
   * Looks at the file's first bytes; its name counts only for raw images, which have no mark.
   *
   * @throws InvalidInput when it is none that can be taken, with the remedy
   */
  public static ForeignImage of(Path path) throws IOException {
    byte[] start;
    try (InputStream in = Files.newInputStream(path)) {
      start = in.readNBytes(LOOKED_AT);
    }
    String name = String.valueOf(path.getFileName()).toLowerCase(Locale.ROOT);
    String what = "'" + path + "'";
    var qcow = QcowHeader.parse(start);
    if (qcow.isPresent()) {
      qcow.get().requireAlone(what);
      return new ForeignImage(path, "qcow2");
    }
    if (start.length > VMDK_DESCRIPTOR + 8 && Arrays.equals(start, 0, 4, VMDK, 0, 4)) {
      requireAlone(path, ByteBuffer.wrap(start).order(java.nio.ByteOrder.LITTLE_ENDIAN));
      return new ForeignImage(path, "vmdk");
    }
    if (name.endsWith(".raw") || name.endsWith(".img") || path.startsWith("/dev")) {
      return new ForeignImage(path, "raw");
    }
    if (QcowHeader.isMarked(start)) {
      throw new InvalidInput(
          what
              + " says that its disk is larger than "
              + (DiskSize.MAX_BYTES >> 40)
              + " TiB, which none can be: see 'qemu-img info' where it comes from");
    }
    throw new InvalidInput(
        what
            + " is no qcow2 or vmdk image that can be taken: call it .raw if it is one, else make"
            + " one with 'qemu-img convert -O qcow2'");
  }

  private static void requireAlone(Path path, ByteBuffer header) throws IOException {
    long at = header.getLong(VMDK_DESCRIPTOR) * SECTOR;
    String descriptor = "";
    if (at > 0 && at < Files.size(path)) {
      try (InputStream in = Files.newInputStream(path)) {
        in.skipNBytes(at);
        descriptor =
            new String(in.readNBytes(MAX_DESCRIPTOR), java.nio.charset.StandardCharsets.ISO_8859_1);
      }
    }
    if (header.getLong(VMDK_CAPACITY) == 0 || descriptor.contains("parentFileNameHint")) {
      throw new InvalidInput(
          "'"
              + path
              + "' refers to another file: make it whole with 'qemu-img convert' where it comes"
              + " from");
    }
  }
}
