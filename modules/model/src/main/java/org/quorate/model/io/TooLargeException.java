package org.quorate.model.io;

import java.io.IOException;

/** A file or stream exceeds its {@link ReadLimit}. The message names both. */
public final class TooLargeException extends IOException {
  private static final long serialVersionUID = 1L;

  TooLargeException(String source, ReadLimit limit) {
    super(
        "cannot read %s: it exceeds the size limit of %s. Reduce its size."
            .formatted(source, limit));
  }
}
