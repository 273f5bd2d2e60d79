package org.quorate.guest.config;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.model.config.PercentText;

/** A guest's notes, kept as {@code #} lines with percent-encoding. */
final class Description {
  /** The option that holds the notes in old files, on one line. */
  static final String KEY = "description";

  private Description() {}

  /** The text of the comment lines, without their '#'; lines end with a newline. */
  static String decode(List<String> comments) {
    StringBuilder text = new StringBuilder();
    comments.forEach(line -> text.append(PercentText.decode(line.substring(1))).append('\n'));
    return text.toString();
  }

  /** The text of the option {@link #KEY}; it ends with a newline. */
  static String decodeOption(String value) {
    String text = PercentText.decode(value);
    return text.endsWith("\n") ? text : text + "\n";
  }

  /** The comment lines for a text; none for an empty one. */
  static List<String> encode(String text) {
    String body = text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
    return text.isEmpty()
        ? List.of()
        : Stream.of(body.split("\n", -1)).map(line -> "#" + PercentText.encode(line)).toList();
  }
}
