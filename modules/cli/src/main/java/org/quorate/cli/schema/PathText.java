package org.quorate.cli.schema;

import java.nio.charset.StandardCharsets;

/** Percent-encodes a value as a path segment (RFC 3986, section 2.1). */
public final class PathText {
  private static final String UNRESERVED = "-._~:@!$&'()*+,=";

  private PathText() {}

  public static String encode(String value) {
    StringBuilder out = new StringBuilder();
    for (byte b : value.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      boolean plain =
          (c >= '0' && c <= '9')
              || (c >= 'A' && c <= 'Z')
              || (c >= 'a' && c <= 'z')
              || UNRESERVED.indexOf(c) >= 0;
      out.append(plain ? String.valueOf(c) : String.format("%%%02X", (int) c));
    }
    return out.toString();
  }
}
