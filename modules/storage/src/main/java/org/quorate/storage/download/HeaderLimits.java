package org.quorate.storage.download;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.io.HttpMessageParser;
import org.apache.hc.core5.http.io.SessionInputBuffer;

/**
 * HttpClient's response parser for one connection, with a limit on the sum of all headers. Without
 * it a server could send interim (1xx) responses forever.
 */
final class HeaderLimits implements HttpMessageParser<ClassicHttpResponse> {
  /** For all status lines and header fields; servers themselves accept 8 to 64 KiB. */
  private static final int MAX_BYTES = 64 << 10;

  /** Twice what common servers accept, so that a long signed URL fits into a redirect. */
  private static final int MAX_LINE_BYTES = 16 << 10;

  /** Twice the default of Apache httpd. */
  private static final int MAX_LINES = 200;

  /** HttpClient applies these limits to chunk headers and trailers too. */
  static final Http1Config CONFIG =
      Http1Config.custom().setMaxLineLength(MAX_LINE_BYTES).setMaxHeaderCount(MAX_LINES).build();

  static final String EXCEEDED =
      "the response's headers exceed the limit of %d KiB in total, %d KiB per line or %d lines"
          .formatted(MAX_BYTES >> 10, MAX_LINE_BYTES >> 10, MAX_LINES);

  private final DefaultHttpResponseParser parser = new DefaultHttpResponseParser(CONFIG);

  /** Reduced by each read of the parser, and never reset. */
  private int remainingBytes = MAX_BYTES;

  @Override
  public ClassicHttpResponse parse(SessionInputBuffer buffer, InputStream socket)
      throws IOException, HttpException {
    return parser.parse(
        buffer,
        new FilterInputStream(socket) {
          @Override
          public int read(byte[] into, int offset, int count) throws IOException {
            if (remainingBytes == 0) {
              throw new MessageConstraintException(EXCEEDED);
            }
            int read = in.read(into, offset, Math.min(count, remainingBytes));
            remainingBytes -= Math.max(read, 0);
            return read;
          }
        });
  }
}
