package org.quorate.firewall.config;

import java.util.Optional;

/** A line {@code name: value} of {@code [OPTIONS]}. The name is in lower case. */
record Setting(String name, String value, Line line) {
  static Optional<Setting> parse(Line line) {
    String content = line.content();
    int colon = content.indexOf(':');
    String name = Words.strip(content.substring(0, Math.max(colon, 0)));
    return Words.isName(name)
        ? Optional.of(
            new Setting(Words.lower(name), Words.strip(content.substring(colon + 1)), line))
        : Optional.empty();
  }
}
