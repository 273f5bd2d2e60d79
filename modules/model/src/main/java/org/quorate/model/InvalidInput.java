package org.quorate.model;

/**
 * Input that was rejected before it had any effect. The message is one sentence for the
 * administrator: what is wrong, where, and what is expected.
 */
public final class InvalidInput extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public InvalidInput(String message) {
    super(message);
  }
}
