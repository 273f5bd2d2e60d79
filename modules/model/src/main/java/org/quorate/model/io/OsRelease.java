package org.quorate.model.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host's distribution, as os-release(5) names it.
 *
 * @param id such as {@code debian}
 * @param version such as {@code 13}; the code name for a release that has no number yet
 */
public record OsRelease(String id, String version) {
  /**
   * @param root the host's {@code /}
   * @return empty if the host does not tell
   */
  public static Optional<OsRelease> read(Path root) {
    Path file = root.resolve("etc/os-release");
    try {
      String text =
          ReadLimit.DEFAULT.readString(
              Files.exists(file) ? file : root.resolve("usr/lib/os-release"));
      Optional<String> version =
          field(text, "VERSION_ID").or(() -> field(text, "VERSION_CODENAME"));
      return field(text, "ID").flatMap(id -> version.map(number -> new OsRelease(id, number)));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static Optional<String> field(String text, String name) {
    Matcher line = Pattern.compile("(?m)^" + name + "=[\"']?([a-z0-9._-]{1,40})").matcher(text);
    return line.find() ? Optional.of(line.group(1)) : Optional.empty();
  }

  public static OsRelease debian(String version) {
    return new OsRelease("debian", version);
  }

  /** As {@code debian 13}. */
  public String text() {
    return id + " " + version;
  }
}
