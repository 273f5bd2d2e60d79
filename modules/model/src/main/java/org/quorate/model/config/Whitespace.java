package org.quorate.model.config;

/**
 * Whitespace in configuration files, including the non-breaking spaces in text that was copied from
 * web pages and documents.
 */
final class Whitespace {
  private Whitespace() {}

  static boolean is(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c);
  }

  /** Removes leading and trailing whitespace. */
  static String strip(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && is(text.charAt(from))) {
      from++;
    }
    while (to > from && is(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  /** The index of the first whitespace character, or the text's length. */
  static int first(String text) {
    int at = 0;
    while (at < text.length() && !is(text.charAt(at))) {
      at++;
    }
    return at;
  }
}
