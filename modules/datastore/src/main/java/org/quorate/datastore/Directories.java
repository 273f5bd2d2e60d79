package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** File operations of a datastore. None takes an I/O error for an absent file. */
final class Directories {
  /** The JDK copies a heap buffer into a native one of the same size, and keeps that. */
  private static final int HEAP_WRITE_BYTES = 256 << 10;

  private Directories() {}

  static Optional<BasicFileAttributes> attributes(Path path) throws IOException {
    return Optional.ofNullable(
        path.getFileSystem()
            .provider()
            .readAttributesIfExists(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
  }

  static boolean exists(Path path) throws IOException {
    return attributes(path).isPresent();
  }

  /** Sorted; none if there is no such directory. */
  static List<String> names(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      entries.forEach(entry -> names.add(String.valueOf(entry.getFileName())));
    } catch (NoSuchFileException | NotDirectoryException none) {
      return List.of();
    } catch (DirectoryIteratorException failed) {
      throw Objects.requireNonNull(failed.getCause());
    }
    names.sort(null);
    return names;
  }

  /** Never creates the parent, which is missing if the datastore has vanished. */
  static Path ensure(Path directory) throws IOException {
    try {
      return Files.createDirectory(directory);
    } catch (FileAlreadyExistsException present) {
      return directory;
    }
  }

  /** Creates a file and flushes it. */
  static void write(Path file, List<ByteBuffer> parts) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (ByteBuffer part : parts) {
        for (int at = part.position(); at < part.limit(); ) {
          int left = part.limit() - at;
          at +=
              channel.write(
                  part.slice(at, part.isDirect() ? left : Math.min(left, HEAP_WRITE_BYTES)));
        }
      }
      channel.force(false);
    }
  }

  static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  static void removeTree(Path path) throws IOException {
    if (attributes(path).filter(BasicFileAttributes::isDirectory).isPresent()) {
      for (String name : names(path)) {
        removeTree(path.resolve(name));
      }
    }
    Files.deleteIfExists(path);
  }
}
