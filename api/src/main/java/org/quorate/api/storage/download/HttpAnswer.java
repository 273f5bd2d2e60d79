package org.quorate.api.storage.download;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP/1.1 response (RFC 9112), read with a fixed amount of memory. */
final class HttpAnswer {
  /** For the status line and all header fields; servers themselves accept 8 to 64 KiB. */
  private static final int MAX_HEAD_BYTES = 64 << 10;

  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})(?: .*)?");
  private static final Pattern CHUNK = Pattern.compile("(\\p{XDigit}{1,15})[ \\t]*(?:;.*)?");

  private final InputStream in;
  private final Map<String, String> headers = new HashMap<>();
  private final int status;

  /** How many more bytes {@link #line} may read; reset for each chunk. */
  private int allowance = MAX_HEAD_BYTES;

  /** Reads the head, and no byte beyond it. */
  HttpAnswer(InputStream in) throws IOException {
    this.in = in;
    int code;
    do { // interim responses come before the final one
      code = head();
    } while (code < 200);
    status = code;
  }

  private int head() throws IOException {
    Matcher first = STATUS.matcher(line());
    if (!first.matches()) {
      throw new IOException("the response is not HTTP");
    }
    headers.clear();
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] field = line.split(":", 2);
      if (field.length == 2) {
        headers.putIfAbsent(field[0].toLowerCase(Locale.ROOT), field[1].strip());
      }
    }
    return Integer.parseInt(first.group(1));
  }

  private String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (allowance-- > 0) {
      int octet = in.read();
      if (octet < 0) {
        throw closedEarly();
      }
      if (octet == '\n') {
        return line.toString(StandardCharsets.UTF_8).stripTrailing();
      }
      line.write(octet);
    }
    throw new IOException(
        "the response's headers exceed the limit of " + (MAX_HEAD_BYTES >> 10) + " KiB");
  }

  private static IOException closedEarly() {
    return new IOException("the server closed the connection before the end of its response");
  }

  int status() {
    return status;
  }

  /**
   * @param name in lower case
   */
  Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  private boolean isChunked() {
    return header("transfer-encoding").filter("chunked"::equalsIgnoreCase).isPresent();
  }

  /** Of the body in bytes; -1 if the server does not say. */
  long length() {
    return header("content-length")
        .filter(text -> !isChunked() && text.matches("[0-9]{1,18}"))
        .map(Long::parseLong)
        .orElse(-1L);
  }

  /** Fails if the body is cut short. Closing it closes the connection. */
  InputStream body() {
    return new Body();
  }

  private final class Body extends InputStream {
    /** Bytes left of the body or the current chunk; -1 reads until the connection ends. */
    private long left = isChunked() ? 0 : length();

    /** Cleared by the last chunk. */
    private boolean moreChunks = isChunked();

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int count) throws IOException {
      if (left == 0 && moreChunks) {
        left = nextChunk();
        moreChunks = left > 0;
      }
      if (left <= 0) {
        return left == 0 ? -1 : in.read(into, offset, count);
      }
      int read = in.read(into, offset, (int) Math.min(count, left));
      if (read < 0) {
        throw closedEarly();
      }
      left -= read;
      return read;
    }

    private long nextChunk() throws IOException {
      allowance = MAX_HEAD_BYTES;
      String line = line();
      Matcher size = CHUNK.matcher(line.isEmpty() ? line() : line); // a line break ends each chunk
      if (!size.matches()) {
        throw new IOException("the server sent an invalid chunk");
      }
      return Long.parseLong(size.group(1), 16);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
