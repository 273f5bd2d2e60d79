package org.quorate.access.users;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/** Free text between the colons of a line: what would break the line is percent-encoded. */
final class FieldText {
  private FieldText() {}

  static String encode(String text) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c == ':' || c == '%' || c == 0x7f) {
        out.append(String.format("%%%02X", (int) c));
      } else {
        out.append(c);
      }
    }
    return out.toString();
  }

  /** A bare percent sign is taken literally. */
  static String decode(String field) {
    if (field.indexOf('%') < 0) {
      return field;
    }
    try {
      return URLDecoder.decode(field.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException bare) {
      return field;
    }
  }
}
