package org.quorate.api.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.quorate.api.ApiException;
import org.quorate.model.Message;

/**
 * Parses the input of a browser terminal: first {@code USER:TICKET} and a newline, then the
 * messages {@code 0:LENGTH:INPUT}, {@code 1:COLUMNS:ROWS:} and the keep-alive {@code 2}. They may
 * be fragmented arbitrarily.
 */
final class TerminalStream {
  /** Longer than any paste; a greater length is invalid. */
  private static final int MAX_INPUT_BYTES = 1 << 20;

  /** The limit on a greeting, or on a message's header. */
  private static final int MAX_HEAD_BYTES = 512;

  private final String greeting;
  private byte[] rest = new byte[0];
  private boolean greeted;

  /** The size that the client last reported; initially the traditional default. */
  private Size size = new Size(80, 24);

  record Size(int columns, int rows) {}

  TerminalStream(ConsoleTicket console) {
    greeting = console.user() + ":" + console.ticket().reveal();
  }

  /** Whether the client has authenticated. */
  boolean isGreeted() {
    return greeted;
  }

  /** How large the client's terminal is. */
  Size size() {
    return size;
  }

  /** As {@link #take(byte[])}; replies "OK" to a client that has just authenticated. */
  byte[] take(byte[] piece, ConsoleBackend.Client client) throws IOException {
    boolean known = greeted;
    byte[] input = take(piece);
    if (!known && greeted) {
      client.take("OK".getBytes(StandardCharsets.US_ASCII));
    }
    return input;
  }

  /**
   * Parses the next fragment.
   *
   * @return the input in it, for the guest
   * @throws ApiException if it violates the protocol
   */
  byte[] take(byte[] piece) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(rest);
    all.writeBytes(piece);
    byte[] bytes = all.toByteArray();
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    int at = 0;
    while (at < bytes.length) {
      int next = greeted ? message(bytes, at, input) : greet(bytes, at);
      if (next < 0) {
        break;
      }
      at = next;
    }
    rest = java.util.Arrays.copyOfRange(bytes, at, bytes.length);
    return input.toByteArray();
  }

  private int greet(byte[] bytes, int at) {
    int end = find(bytes, at, '\n');
    if (end < 0) {
      return end;
    }
    if (!new String(bytes, at, end - at, StandardCharsets.UTF_8).strip().equals(greeting)) {
      throw new ApiException(
          401, Message.of("console.invalid-terminal-ticket", "invalid terminal ticket"));
    }
    greeted = true;
    return end + 1;
  }

  /** The offset after the message that starts at an offset; negative while it is incomplete. */
  private int message(byte[] bytes, int at, ByteArrayOutputStream input) {
    return switch (bytes[at]) {
      case '2', '\n' -> at + 1;
      case '1' -> {
        int columns = find(bytes, at + 2, ':');
        int rows = columns < 0 ? columns : find(bytes, columns + 1, ':');
        if (rows < 0) {
          yield rows;
        }
        size = new Size(extent(bytes, at + 2, columns), extent(bytes, columns + 1, rows));
        yield rows + 1;
      }
      case '0' -> {
        int colon = find(bytes, at + 2, ':');
        if (colon < 0) {
          yield colon;
        }
        int length = length(new String(bytes, at + 2, colon - at - 2, StandardCharsets.US_ASCII));
        if (colon + 1 + length > bytes.length) {
          yield -1;
        }
        input.write(bytes, colon + 1, length);
        yield colon + 1 + length;
      }
      default ->
          throw new ApiException(
              400, Message.of("console.invalid-terminal-message", "invalid terminal message"));
    };
  }

  private static int extent(byte[] bytes, int from, int to) {
    String text = new String(bytes, from, to - from, StandardCharsets.US_ASCII);
    if (!text.matches("[0-9]{1,4}")) {
      throw new ApiException(
          400, Message.of("console.invalid-terminal-size", "invalid terminal size"));
    }
    return Integer.parseInt(text);
  }

  private static int length(String text) {
    if (!text.matches("[0-9]{1,7}") || Integer.parseInt(text) > MAX_INPUT_BYTES) {
      throw new ApiException(
          400, Message.of("console.invalid-input-length", "invalid terminal input length"));
    }
    return Integer.parseInt(text);
  }

  private static int find(byte[] bytes, int from, char end) {
    for (int at = from; at < bytes.length; at++) {
      if (bytes[at] == end) {
        return at;
      }
      if (at - from > MAX_HEAD_BYTES) {
        throw new ApiException(
            400, Message.of("console.invalid-terminal-message", "invalid terminal message"));
      }
    }
    return -1;
  }
}
