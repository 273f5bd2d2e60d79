package org.quorate.host.network;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ReadLimit;

/** The files that {@code source} and {@code source-directory} include (interfaces(5)). */
final class IncludedFiles {
  /** Bounds the work of one request. */
  private static final int FILES_MAX = 200;

  private final Path root;

  /** The texts by the files' paths on the host, in the order in which they are included. */
  private final Map<Path, String> texts = new LinkedHashMap<>();

  private IncludedFiles(Path root) {
    this.root = root;
  }

  /**
   * The texts by path, also of nested includes. What cannot be read is left out.
   *
   * @param root the host's {@code /}
   * @param text of {@code /etc/network/interfaces}
   */
  static Map<Path, String> of(Path root, String text) {
    IncludedFiles files = new IncludedFiles(root);
    files.include(Path.of("/etc/network"), text);
    return files.texts;
  }

  private void include(Path directory, String text) {
    for (String line : InterfacesText.parse(text).joined().toList()) {
      String[] words = line.split("\\s+");
      try {
        if (words.length > 1 && words[0].equals("source")) {
          Path pattern = directory.resolve(words[1]).normalize();
          read(pattern.resolveSibling(""), String.valueOf(pattern.getFileName()), "[^.].*");
        } else if (words.length > 1 && words[0].equals("source-directory")) {
          read(directory.resolve(words[1]).normalize(), "*", "[A-Za-z0-9_-]+");
        }
      } catch (IOException | IllegalArgumentException nothing) {
        // For ifupdown too, a pattern that matches nothing includes nothing.
      }
    }
  }

  private void read(Path directory, String glob, String validName) throws IOException {
    Path here = root.resolve("." + directory);
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(here, glob)) {
      entries.forEach(entry -> names.add(String.valueOf(entry.getFileName())));
    }
    names.sort(String::compareTo);
    for (String name : names) {
      if (name.matches(validName)
          && texts.size() < FILES_MAX
          && !texts.containsKey(directory.resolve(name))
          && Files.isRegularFile(here.resolve(name))) {
        String text = FileText.of(ReadLimit.DEFAULT.readBytes(here.resolve(name))).text();
        texts.put(directory.resolve(name), text);
        include(directory, text);
      }
    }
  }
}
