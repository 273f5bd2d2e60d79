package org.quorate.model.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A {@code key: value} line of a guest's configuration or of {@code datacenter.cfg}. All readers
 * use this class. Whitespace around key and value is ignored, and keys are case-insensitive.
 */
public record OptionLine(String key, String value) {
  private static final Pattern KEY = Pattern.compile("[A-Za-z][A-Za-z0-9_.-]*");

  /** Empty for every other line: comments, section headers, a key without a value. */
  public static Optional<OptionLine> read(String line) {
    int colon = line.indexOf(':');
    String key = colon < 0 ? "" : Whitespace.strip(line.substring(0, colon));
    String value = Whitespace.strip(line.substring(colon + 1));
    return KEY.matcher(key).matches()
            && !value.isEmpty()
            && value.chars().noneMatch(Character::isISOControl)
        ? Optional.of(new OptionLine(key.toLowerCase(Locale.ROOT), value))
        : Optional.empty();
  }

  /** Whether the line begins a section: {@code [PENDING]}, {@code [snapshot]}. */
  public static boolean isHeader(String line) {
    return Whitespace.strip(line).startsWith("[");
  }

  /** Whether the line is a comment or blank. */
  public static boolean isComment(String line) {
    String text = Whitespace.strip(line);
    return text.isEmpty() || text.startsWith("#");
  }
}
