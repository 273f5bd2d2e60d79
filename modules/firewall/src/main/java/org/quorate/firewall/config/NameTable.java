package org.quorate.firewall.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.quorate.model.io.ReadLimit;

/** A table that is part of the program, so that a name means the same on every node. */
final class NameTable {
  private final Map<String, String> values = new HashMap<>();

  /** Reads rows of a value and its names. */
  NameTable(String resource) {
    for (String row : rows(resource)) {
      List<String> words = Words.split(row);
      words.subList(1, words.size()).forEach(name -> values.put(name, words.getFirst()));
    }
  }

  /** The value of a name in any case; any other text stays as it is. */
  String translate(String text) {
    return values.getOrDefault(Words.lower(text), text);
  }

  static List<String> rows(String resource) {
    try (InputStream in =
        Objects.requireNonNull(NameTable.class.getResourceAsStream(resource), resource)) {
      return new String(ReadLimit.DEFAULT.readBytes(in, resource), StandardCharsets.UTF_8)
          .lines()
          .filter(row -> !row.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
