package org.quorate.ha.sensor;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the numbers in files of {@code /proc} and {@code /sys}. */
final class KernelFigures {
  private KernelFigures() {}

  /** The numbers on the first line that begins with the key, as in {@code /proc/stat}. */
  static List<Long> row(String text, String key) {
    return text.lines()
        .filter(line -> line.startsWith(key + " ") || line.startsWith(key + ":"))
        .limit(1)
        .flatMap(line -> Stream.of(line.split("[\\s:]+")))
        .flatMap(word -> number(word).stream())
        .toList();
  }

  static Optional<Long> first(String text, String key) {
    return row(text, key).stream().findFirst();
  }

  static Optional<Long> number(String word) {
    return word.matches("[0-9]{1,16}") ? Optional.of(Long.parseLong(word)) : Optional.empty();
  }
}
