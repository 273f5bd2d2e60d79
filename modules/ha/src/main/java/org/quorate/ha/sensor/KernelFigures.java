package org.quorate.ha.sensor;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the numbers in files of {@code /proc} and {@code /sys}. */
final class KernelFigures {
  private static final Pattern SEPARATOR = Pattern.compile("[\\s:]+");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,16}");

  private KernelFigures() {}

  /** The numbers on the first line that begins with the key, as in {@code /proc/stat}. */
  static List<Long> row(String text, String key) {
    return text.lines()
        .filter(line -> line.startsWith(key + " ") || line.startsWith(key + ":"))
        .limit(1)
        .flatMap(line -> Stream.of(SEPARATOR.split(line)))
        .flatMap(word -> number(word).stream())
        .toList();
  }

  static Optional<Long> first(String text, String key) {
    return row(text, key).stream().findFirst();
  }

  static Optional<Long> number(String word) {
    return NUMBER.matcher(word).matches() ? Optional.of(Long.parseLong(word)) : Optional.empty();
  }
}
