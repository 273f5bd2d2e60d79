package org.quorate.api.pki;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/** Writes a file of /etc/pve whole or not at all; /etc/pve sets owners and modes itself. */
final class SharedFile {
  private static final Set<PosixFilePermission> SECRET =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> PUBLIC =
      PosixFilePermissions.fromString("rw-r-----");

  private SharedFile() {}

  /**
   * For root alone.
   *
   * @param written gets the file
   */
  static void secret(Path file, String text, List<Path> written) throws IOException {
    write(file, text, SECRET, written);
  }

  /** For those who may read /etc/pve. */
  static void open(Path file, String text, List<Path> written) throws IOException {
    write(file, text, PUBLIC, written);
  }

  private static void write(
      Path file, String text, Set<PosixFilePermission> mode, List<Path> written)
      throws IOException {
    Path beside = file.resolveSibling(file.getFileName() + ".tmp." + ProcessHandle.current().pid());
    Files.deleteIfExists(beside);
    try (FileChannel out =
        FileChannel.open(
            beside,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(mode))) {
      ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
    }
    Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    written.add(file);
  }
}
