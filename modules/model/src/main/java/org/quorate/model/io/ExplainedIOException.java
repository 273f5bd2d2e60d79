package org.quorate.model.io;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Explained;
import org.quorate.model.Message;

/** An I/O failure whose text has a code. */
public class ExplainedIOException extends IOException implements Explained {
  private static final long serialVersionUID = 1L;

  private final transient Message message;

  public ExplainedIOException(Message message) {
    this(message, null);
  }

  public ExplainedIOException(Message message, @Nullable Throwable cause) {
    super(message.text(), cause);
    this.message = message;
  }

  @Override
  public Message message() {
    return message;
  }
}
