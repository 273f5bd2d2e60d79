package org.quorate.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sanitizes untrusted text for a message: control characters become '?', and long text is
 * truncated.
 */
public final class Quoted {
  private static final int MAX = 80;

  /** A credential's name, a URL's scheme, or the prefix of a crypt(3) hash. */
  private static final Pattern CREDENTIAL =
      Pattern.compile("(?i)(?:pass|secret|token|keyring|proxy)[a-z_]{0,8}|://|\\$[0-9a-z]{1,2}\\$");

  private Quoted() {}

  /** A line of a configuration file that could not be parsed, cut where a credential may begin. */
  public static String line(String text) {
    Matcher credential = CREDENTIAL.matcher(text);
    return credential.find() && credential.end() < text.length()
        ? of(text.substring(0, credential.end()) + "…")
        : of(text);
  }

  public static String of(String text) {
    return upTo(MAX, text);
  }

  /** As {@link #of}, with another limit. */
  public static String upTo(int characters, String text) {
    StringBuilder out = new StringBuilder();
    text.codePoints()
        .limit(characters)
        .forEach(c -> out.appendCodePoint(Character.isISOControl(c) ? '?' : c));
    return text.codePointCount(0, text.length()) > characters
        ? out.append('…').toString()
        : out.toString();
  }
}
