package org.quorate.model;

/**
 * Input that was rejected before it had any effect. The message is one sentence for the
 * administrator: what is wrong, where, and what is expected.
 */
public final class InvalidInput extends IllegalArgumentException implements Explained {
  private static final long serialVersionUID = 1L;

  private final transient Message message;

  /** Without a code: only for input that does not come through the API. */
  public InvalidInput(String message) {
    this(Message.verbatim(message));
  }

  public InvalidInput(Message message) {
    super(message.text());
    this.message = message;
  }

  @Override
  public Message message() {
    return message;
  }
}
