package org.quorate.dist.answers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The format of this package's lists: headings, each followed by its indented lines. */
final class Outline {
  private static final String INDENT = "  ";

  private Outline() {}

  /** Reads a resource below {@code org/quorate/dist}; empty lines and comments are left out. */
  static Map<String, List<String>> read(String resource) throws IOException {
    Map<String, List<String>> outline = new LinkedHashMap<>();
    List<String> lines = new ArrayList<>();
    for (String line : resource(resource).lines().toList()) {
      if (line.startsWith(INDENT)) {
        lines.add(line.substring(INDENT.length()));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        lines = new ArrayList<>();
        if (outline.put(line, lines) != null) {
          throw new IOException(resource + " has this line twice: " + line);
        }
      }
    }
    return outline;
  }

  static String text(Map<String, List<String>> outline) {
    StringBuilder text = new StringBuilder();
    outline.forEach((heading, lines) -> {
      text.append(heading).append('\n');
      lines.forEach(line -> text.append(INDENT).append(line).append('\n'));
    });
    return text.toString();
  }

  static String resource(String name) throws IOException {
    try (InputStream in = Outline.class.getResourceAsStream("/org/quorate/dist/" + name)) {
      if (in == null) {
        throw new FileNotFoundException(name);
      }
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
