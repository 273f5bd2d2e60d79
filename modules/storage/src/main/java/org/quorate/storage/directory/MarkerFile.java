package org.quorate.storage.directory;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An empty file with a unique name that lies beside a disk image for a moment. One that a crash or
 * an I/O error leaves is removed at the daemon's next start.
 */
public final class MarkerFile implements Closeable {
  /** The names of this process's markers, from before their creation until they are closed. */
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  private final Path path;

  /** Reserves a name; {@link #create} makes the file. */
  public MarkerFile(Path sibling) {
    path = PartialFile.hiddenSibling(sibling);
    OPEN.add(path.getFileName());
  }

  public void create() throws IOException {
    Files.createFile(path);
  }

  /** Whether the marker is also in the directory of this file. */
  public boolean isBeside(Path other) {
    return Files.exists(other.resolveSibling(path.getFileName()));
  }

  @Override
  public void close() throws IOException {
    try {
      if (Files.exists(path)) { // a read-only file system refuses even a removal without effect
        Files.delete(path);
      }
    } finally {
      OPEN.remove(path.getFileName());
    }
  }

  /** Removes this host's leftover markers from the guests' directories. */
  static void sweep(Path images) throws IOException {
    try (DirectoryStream<Path> guests = Files.newDirectoryStream(images, "[1-9][0-9][0-9]*")) {
      for (Path directory : guests) {
        PartialFile.sweep(directory, own -> OPEN.contains(own.getFileName()));
      }
    } catch (NoSuchFileException | NotDirectoryException none) {
      // The storage has never had a disk.
    }
  }
}
