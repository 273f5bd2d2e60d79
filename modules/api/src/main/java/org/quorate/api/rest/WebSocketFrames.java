package org.quorate.api.rest;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** The frames of a WebSocket as a server reads and writes them (RFC 6455, section 5). */
final class WebSocketFrames {
  static final int CONTINUATION = 0;
  static final int TEXT = 1;
  static final int BINARY = 2;
  static final int CLOSE = 8;
  static final int PING = 9;
  static final int PONG = 10;

  /** Clients send only input events; the largest message is a clipboard. */
  static final int MAX_BYTES = 4 << 20;

  private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  /** The incoming bytes. */
  @FunctionalInterface
  interface Source {
    byte[] read(int count) throws IOException;
  }

  /**
   * One frame.
   *
   * @param kind {@link #BINARY} and its like
   */
  record Frame(int kind, byte[] content) {}

  private WebSocketFrames() {}

  /** The answer to {@code Sec-WebSocket-Key}. */
  static String accept(String key) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-1")
              .digest((key + KEY_SUFFIX).getBytes(StandardCharsets.US_ASCII));
      return Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException never) {
      throw new IllegalStateException(never);
    }
  }

  /**
   * Reads a client's frame.
   *
   * @throws IOException if it is invalid or too long
   */
  static Frame read(Source source) throws IOException {
    byte[] head = source.read(2);
    long length = head[1] & 0x7f;
    if (length == 126) {
      length = ByteBuffer.wrap(source.read(2)).getShort() & 0xffff;
    } else if (length == 127) {
      length = ByteBuffer.wrap(source.read(8)).getLong();
    }
    boolean masked = (head[1] & 0x80) != 0;
    if (!masked || (head[0] & 0x70) != 0 || length < 0 || length > MAX_BYTES) {
      throw new IOException("the client does not speak the WebSocket protocol");
    }
    byte[] mask = source.read(4);
    byte[] content = length == 0 ? new byte[0] : source.read((int) length);
    for (int i = 0; i < content.length; i++) {
      content[i] ^= mask[i % 4];
    }
    return new Frame(head[0] & 0x0f, content);
  }

  /** Encodes an unfragmented, unmasked frame for the client. */
  static byte[] write(int kind, byte[] content) {
    ByteBuffer frame = ByteBuffer.allocate(content.length + 10);
    frame.put((byte) (0x80 | kind));
    if (content.length < 126) {
      frame.put((byte) content.length);
    } else if (content.length < 1 << 16) {
      frame.put((byte) 126).putShort((short) content.length);
    } else {
      frame.put((byte) 127).putLong(content.length);
    }
    frame.put(content).flip();
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return bytes;
  }
}
