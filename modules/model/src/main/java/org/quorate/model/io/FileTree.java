package org.quorate.model.io;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Removes Quorate's own directories. It enters mounts and resolves each path again, so it is not
 * for a tree that a guest can change.
 */
public final class FileTree {
  private FileTree() {}

  /**
   * Removes a file, or a directory with all below it, and follows no symbolic link. What is absent,
   * or is removed by another process meanwhile, is no error.
   */
  public static void remove(Path path) throws IOException {
    for (Path child : children(path)) {
      remove(child);
    }
    Files.deleteIfExists(path);
  }

  /** Read to the end first: a file server may skip entries of a directory that changes. */
  private static List<Path> children(Path path) throws IOException {
    BasicFileAttributes attributes =
        path.getFileSystem()
            .provider()
            .readAttributesIfExists(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (attributes == null || !attributes.isDirectory()) {
      return List.of();
    }
    List<Path> children = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
      entries.forEach(children::add);
    } catch (NoSuchFileException | NotDirectoryException gone) {
      return List.of();
    } catch (DirectoryIteratorException failed) {
      throw Objects.requireNonNull(failed.getCause());
    }
    return children;
  }
}
