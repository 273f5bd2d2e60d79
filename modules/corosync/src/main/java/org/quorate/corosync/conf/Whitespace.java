package org.quorate.corosync.conf;

/** What Corosync counts as white space: space and tab, nothing else. */
final class Whitespace {
  private Whitespace() {}

  static String strip(String text) {
    return strip(text, " \t");
  }

  /**
   * Also strips trailing colons and braces, since Corosync accepts a colon between a section's name
   * and its opening brace.
   */
  static String stripName(String text) {
    return strip(text, " \t:{");
  }

  private static String strip(String text, String atTheEnd) {
    int from = 0;
    int to = text.length();
    while (from < to && (text.charAt(from) == ' ' || text.charAt(from) == '\t')) {
      from++;
    }
    while (to > from && atTheEnd.indexOf(text.charAt(to - 1)) >= 0) {
      to--;
    }
    return text.substring(from, to);
  }
}
