package org.quorate.model.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists directories in one native call, where a stream makes one and a path for each entry. That
 * call hides an error after the first entry, so use it only for file systems in memory, such as
 * {@code /run}.
 */
public final class Listing {
  private Listing() {}

  /** The names that have this suffix, without it, in any order; none without the directory. */
  public static List<String> stems(String suffix, Path directory) throws IOException {
    String[] names = directory.toFile().list();
    List<String> found = new ArrayList<>();
    for (String name : names != null ? Arrays.asList(names) : withCause(directory)) {
      if (name.endsWith(suffix)) {
        found.add(name.substring(0, name.length() - suffix.length()));
      }
    }
    return found;
  }

  private static List<String> withCause(Path directory) throws IOException {
    // Files.notExists would create an exception.
    if (directory
            .getFileSystem()
            .provider()
            .readAttributesIfExists(directory, BasicFileAttributes.class)
        == null) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> String.valueOf(entry.getFileName())).toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }
}
