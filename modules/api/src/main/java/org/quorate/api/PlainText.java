package org.quorate.api;

import java.util.Optional;

/**
 * An answer that is text and no JSON.
 *
 * @param contentType empty for a file that clients save
 */
public record PlainText(String text, Optional<String> contentType) {
  public static final String TYPE = "text/plain;charset=UTF-8";

  public PlainText(String text) {
    this(text, Optional.empty());
  }
}
