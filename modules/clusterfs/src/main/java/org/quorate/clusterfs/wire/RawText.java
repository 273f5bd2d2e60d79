package org.quorate.clusterfs.wire;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Converts names between bytes, as the kernel, the database and pmxcfs use them, and strings. Each
 * byte that is not valid UTF-8 maps to a lone surrogate from U+DC80 to U+DCFF and back (the scheme
 * of Python's PEP 383). A Latin-1 name written by an old program must not keep a node out of its
 * cluster.
 */
public final class RawText {
  /** The maximum per char; a surrogate pair takes four. */
  private static final int UTF8_BYTES_MAX = 3;

  /** What the JDK decodes invalid bytes to. */
  private static final char REPLACEMENT = 0xFFFD;

  private static final char ESCAPE = 0xDC00;
  private static final int ESCAPED_MIN = 0xDC80;
  private static final int ESCAPED_MAX = 0xDCFF;

  private RawText() {}

  /** Any bytes as a string. */
  public static String decode(byte[] bytes) {
    return decode(bytes, bytes.length);
  }

  static String decode(byte[] bytes, int length) {
    String usual = new String(bytes, 0, length, StandardCharsets.UTF_8);
    if (usual.indexOf(REPLACEMENT) < 0) {
      return usual;
    }
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
    CharBuffer out = CharBuffer.allocate(length);
    CoderResult result = decoder.decode(in, out, true);
    while (result.isError()) {
      for (int i = 0; i < result.length(); i++) {
        out.put((char) (ESCAPE | Byte.toUnsignedInt(in.get())));
      }
      result = decoder.decode(in, out, true);
    }
    return out.flip().toString();
  }

  /** The bytes that {@link #decode} made this string of. */
  public static byte[] encode(String text) {
    if (!hasEscapes(text)) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    ByteBuffer out = ByteBuffer.allocate(UTF8_BYTES_MAX * text.length());
    text.codePoints()
        .forEach(c -> {
          if (isEscaped(c)) {
            out.put((byte) c);
          } else {
            out.put(Character.toString(c).getBytes(StandardCharsets.UTF_8));
          }
        });
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Escapes non-ASCII bytes as \xHH, for display and for programs that accept only ASCII. */
  public static String ascii(String text) {
    StringBuilder out = new StringBuilder();
    for (byte b : encode(text)) {
      out.append(b >= 0 ? String.valueOf((char) b) : "\\x%02x".formatted(b));
    }
    return out.toString();
  }

  private static boolean hasEscapes(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isEscaped(text.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isEscaped(int c) {
    return c >= ESCAPED_MIN && c <= ESCAPED_MAX;
  }

  /**
   * Whether a string is a valid result of decoding: it has no other lone surrogates, and survives a
   * round trip.
   */
  public static boolean isText(String text) {
    return decode(encode(text)).equals(text);
  }
}
