package org.quorate.fencing.agent;

import java.util.ArrayList;
import java.util.List;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/**
 * Splits a line of fence.cfg into words: blanks separate, quotes hold blanks, a backslash escapes.
 */
final class FenceTokenizer {
  private FenceTokenizer() {}

  /**
   * @throws InvalidInput when a quote is not closed or the line ends with a backslash
   */
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean inWord = false;
    boolean quoted = false;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c == '\\') {
        if (++i == line.length()) {
          throw new InvalidInput(
              Message.of("fence.trailing-backslash", "the line ends with a backslash"));
        }
        word.append(line.charAt(i));
        inWord = true;
      } else if (c == '"') {
        quoted = !quoted;
        inWord = true;
      } else if (!quoted && Character.isWhitespace(c)) {
        if (inWord) {
          words.add(word.toString());
          word.setLength(0);
        }
        inWord = false;
      } else {
        word.append(c);
        inWord = true;
      }
    }
    if (quoted) {
      throw new InvalidInput(Message.of("fence.open-quote", "a quote is not closed"));
    }
    if (inWord) {
      words.add(word.toString());
    }
    return words;
  }

  /**
   * A value as {@link #split} reads it back.
   *
   * @throws InvalidInput when it would break the line
   */
  static String quoted(String value) {
    if (value.chars().anyMatch(Character::isISOControl)) {
      throw new InvalidInput(
          Message.of(
              "fence.control-character",
              "an option must not contain line breaks or other control characters"));
    }
    String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"");
    boolean plain = escaped.equals(value) && !value.isEmpty() && !value.matches(".*\\s.*");
    return plain ? value : '"' + escaped + '"';
  }
}
