package org.quorate.model.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The encoding of one line of a file. */
enum LineEncoding {
  UTF_8(1),
  /** What editors on Windows save as "ANSI" in Western Europe and America. */
  WINDOWS_1252(1),
  UTF_16LE(2),
  UTF_16BE(2);

  /**
   * The characters 0x80 to 0x9f of Windows-1252. The five that it does not define stand for
   * themselves, so that every byte can be written back. Source: WHATWG Encoding, index
   * windows-1252.
   */
  private static final String HIGH_CONTROLS =
      "€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ";

  /** Bytes of an ASCII character. */
  final int width;

  LineEncoding(int width) {
    this.width = width;
  }

  boolean wide() {
    return width == 2;
  }

  /** The ASCII character at {@code at}, or another one above 0x7f; -1 behind the end. */
  int unit(byte[] bytes, int at) {
    if (at + width > bytes.length) {
      return -1;
    }
    int first = bytes[at] & 0xff;
    return switch (this) {
      case UTF_8, WINDOWS_1252 -> first;
      case UTF_16LE -> first | (bytes[at + 1] & 0xff) << 8;
      case UTF_16BE -> first << 8 | (bytes[at + 1] & 0xff);
    };
  }

  /** Empty when these bytes cannot be this encoding. */
  Optional<String> decode(byte[] bytes, int from, int to) {
    if (this == UTF_8) {
      try {
        ByteBuffer line = ByteBuffer.wrap(bytes, from, to - from);
        return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(line).toString());
      } catch (CharacterCodingException other) {
        return Optional.empty();
      }
    }
    StringBuilder text = new StringBuilder((to - from) / width);
    for (int at = from; at + width <= to; at += width) {
      int unit = unit(bytes, at);
      boolean mapped = this == WINDOWS_1252 && unit >= 0x80 && unit < 0xa0;
      text.append(mapped ? HIGH_CONTROLS.charAt(unit - 0x80) : (char) unit);
    }
    return Optional.of(text.toString());
  }

  /** Empty if a character cannot be represented in this encoding. */
  Optional<byte[]> encode(String text) {
    if (this == UTF_8) {
      return Optional.of(text.getBytes(StandardCharsets.UTF_8));
    }
    byte[] bytes = new byte[text.length() * width];
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int unit = this == WINDOWS_1252 ? windows1252(c) : c;
      if (unit < 0) {
        return Optional.empty();
      }
      int at = i * width;
      bytes[at] = (byte) (this == UTF_16BE ? unit >> 8 : unit);
      if (wide()) {
        bytes[at + 1] = (byte) (this == UTF_16BE ? unit : unit >> 8);
      }
    }
    return Optional.of(bytes);
  }

  private static int windows1252(char c) {
    int high = HIGH_CONTROLS.indexOf(c);
    return high >= 0 ? 0x80 + high : c < 0x80 || c >= 0xa0 && c <= 0xff ? c : -1;
  }
}
