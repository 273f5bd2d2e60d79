package org.quorate.api;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * An answer that is text and no JSON.
 *
 * @param contentType empty for a file that clients save
 */
public record PlainText(Body body, Optional<String> contentType) {
  public static final String TYPE = "text/plain;charset=UTF-8";

  /** Writes the same UTF-8 at each call, so that a large text need not be held in memory. */
  @FunctionalInterface
  public interface Body {
    void writeTo(OutputStream out) throws IOException;
  }

  public PlainText(String text) {
    this(out -> out.write(text.getBytes(StandardCharsets.UTF_8)), Optional.empty());
  }

  public byte[] bytes() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      body.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  public String text() {
    return new String(bytes(), StandardCharsets.UTF_8);
  }
}
