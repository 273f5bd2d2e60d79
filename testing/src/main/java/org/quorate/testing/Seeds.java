package org.quorate.testing;

/**
 * The seed of every random test. It is fixed, so that a commit gets the same verdict in each run;
 * the suite {@code seeds} and a replay choose another with {@code -Dquorate.seed=N}.
 */
public final class Seeds {
  /** The system property that replaces the fixed seed. */
  public static final String PROPERTY = "quorate.seed";

  private static final long FIXED = 1;

  private Seeds() {}

  /** The seed of this run. */
  public static long ofRun() {
    return Long.getLong(PROPERTY, FIXED);
  }
}
