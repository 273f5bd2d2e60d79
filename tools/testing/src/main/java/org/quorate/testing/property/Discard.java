package org.quorate.testing.property;

/** Rejects an input to which a {@link Property} does not apply. */
public final class Discard {
  private Discard() {}

  /**
   * Ends this try unless the condition holds; another input replaces it. A property that discards
   * almost all inputs fails.
   */
  public static void unless(boolean condition) {
    if (!condition) {
      throw new Discarded();
    }
  }

  static final class Discarded extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Discarded() {
      super("Discard.unless was called outside a property");
    }
  }
}
