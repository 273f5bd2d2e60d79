package org.quorate.fencing.barrier;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.model.io.ReadLimit;

/** Reads sysfs, where entries come and go. */
final class KernelFiles {
  private KernelFiles() {}

  /** Empty if the attribute does not exist. */
  static String attribute(Path directory, String name) throws IOException {
    try {
      return ReadLimit.DEFAULT.readString(directory.resolve(name)).strip();
    } catch (NoSuchFileException none) {
      return "";
    }
  }

  /** Empty if the directory does not exist. */
  static List<Path> entries(Path directory, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
      entries.forEach(found::add);
    } catch (NoSuchFileException none) {
      return List.of();
    }
    return found;
  }

  static String name(Path entry) {
    return String.valueOf(entry.getFileName());
  }

  /** The value of the first {@code KEY=VALUE} with this key. */
  static Optional<String> value(List<String> settings, String key) {
    return settings.stream()
        .filter(setting -> setting.startsWith(key + "="))
        .map(setting -> setting.substring(key.length() + 1))
        .findFirst();
  }
}
