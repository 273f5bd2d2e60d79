package org.quorate.cluster.options;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.model.config.OptionLine;
import org.quorate.model.config.PercentText;

/**
 * The text of a file of {@code key: value} lines, preceded by a description in comments. Changes
 * preserve all other lines. Immutable.
 */
public record OptionFile(String text) {
  public static final String DESCRIPTION = "description";

  /** The options; for a duplicate key the first line applies. */
  public Map<String, String> values() {
    Map<String, String> values = new LinkedHashMap<>();
    String description =
        text.lines()
            .takeWhile(line -> line.startsWith("#"))
            .map(line -> PercentText.decodeComment(line.substring(1)) + "\n")
            .collect(Collectors.joining());
    if (!description.isEmpty()) {
      values.put(DESCRIPTION, description);
    }
    text.lines().flatMap(line -> OptionLine.read(line).stream()).forEach(o -> put(values, o));
    return values;
  }

  private static void put(Map<String, String> values, OptionLine option) {
    boolean notes = option.key().equals(DESCRIPTION);
    values.putIfAbsent(
        option.key(), notes ? PercentText.decodeComment(option.value()) : option.value());
  }

  OptionFile with(String key, String value) {
    if (key.equals(DESCRIPTION)) {
      OptionFile bare = without(key);
      String comment =
          value
              .lines()
              .map(line -> "#" + PercentText.encodeComment(line) + "\n")
              .collect(Collectors.joining());
      return new OptionFile(comment + bare.text());
    }
    List<String> lines = new ArrayList<>(text.lines().toList());
    String line = key + ": " + value;
    for (int i = 0; i < lines.size(); i++) {
      if (is(lines.get(i), key)) {
        lines.set(i, line);
        lines.subList(i + 1, lines.size()).removeIf(repeated -> is(repeated, key));
        return of(lines);
      }
    }
    lines.add(line);
    return of(lines);
  }

  OptionFile without(String key) {
    List<String> lines = new ArrayList<>(text.lines().toList());
    if (key.equals(DESCRIPTION)) {
      while (!lines.isEmpty() && lines.getFirst().startsWith("#")) {
        lines.removeFirst();
      }
    }
    lines.removeIf(line -> is(line, key));
    return of(lines);
  }

  private static boolean is(String line, String key) {
    Optional<OptionLine> option = OptionLine.read(line);
    return option.isPresent() && option.get().key().equals(key);
  }

  private static OptionFile of(List<String> lines) {
    return new OptionFile(lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
  }
}
