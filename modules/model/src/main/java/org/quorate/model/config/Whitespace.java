package org.quorate.model.config;

/**
 * Blanks in configuration files: those of every keyboard, and the non-breaking ones that come with
 * text copied from web pages and documents.
 */
final class Whitespace {
  private Whitespace() {}

  static boolean is(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c);
  }

  /** Without blanks at both ends. */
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

  /** Where the first blank stands; the text's length without one. */
  static int first(String text) {
    int at = 0;
    while (at < text.length() && !is(text.charAt(at))) {
      at++;
    }
    return at;
  }
}
