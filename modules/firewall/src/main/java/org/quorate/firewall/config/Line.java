package org.quorate.firewall.config;

/**
 * A line of a file.
 *
 * @param number from 1
 */
record Line(int number, String text) {
  /** What precedes the comment. */
  String content() {
    int hash = text.indexOf('#');
    return Words.strip(hash < 0 ? text : text.substring(0, hash));
  }

  String comment() {
    int hash = text.indexOf('#');
    return hash < 0 ? "" : Words.strip(text.substring(hash + 1));
  }

  /** The text with another content, and the same indentation and comment. */
  String withContent(String content) {
    String old = content();
    int at = text.indexOf(old);
    return text.substring(0, at) + content + text.substring(at + old.length());
  }
}
