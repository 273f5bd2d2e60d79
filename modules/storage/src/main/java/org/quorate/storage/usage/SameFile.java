package org.quorate.storage.usage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.quorate.storage.directory.MarkerFile;

/** Checks whether two paths refer to the same file, through symbolic links and mounts. */
final class SameFile {
  private SameFile() {}

  /** Missing files are the same if their paths lead to one place. */
  static boolean test(Path file, Path other) throws IOException {
    if (!Files.exists(file) || !Files.exists(other)) {
      return Objects.equals(file.getFileName(), other.getFileName())
          && file.toFile().getCanonicalPath().equals(other.toFile().getCanonicalPath());
    }
    if (Files.isSameFile(file, other)) {
      return true;
    }
    Path real = file.toRealPath();
    Path otherReal = other.toRealPath();
    return Files.isRegularFile(real)
        && String.valueOf(real.getFileName()).equals(String.valueOf(otherReal.getFileName()))
        && !Files.getAttribute(real, "unix:dev").equals(Files.getAttribute(otherReal, "unix:dev"))
        && inSameDirectory(real, otherReal);
  }

  /**
   * Two mounts of one network or FUSE file system have different device numbers, so only a marker
   * file shows that they are one. Where none can be created, as on a full file system, equal sizes
   * and modification times count as the same file.
   */
  private static boolean inSameDirectory(Path file, Path other) throws IOException {
    try (MarkerFile marker = new MarkerFile(file)) {
      try {
        marker.create();
      } catch (IOException notWritable) {
        return Files.size(file) == Files.size(other)
            && Files.getLastModifiedTime(file).equals(Files.getLastModifiedTime(other));
      }
      return marker.isBeside(other);
    }
  }
}
