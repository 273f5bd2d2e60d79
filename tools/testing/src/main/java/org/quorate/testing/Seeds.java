package org.quorate.testing;

import java.nio.file.Path;

/**
 * The seed of every random test. It is fixed, so that a commit gets the same verdict in each run;
 * {@code ./check --soak} and a replay choose another with {@code -Dquorate.seed=N}.
 */
public final class Seeds {
  /** The system property that replaces the fixed seed. */
  public static final String PROPERTY = "quorate.seed";

  /** The system property that {@code ./check --soak} sets to {@code true}. */
  public static final String SOAK = "quorate.soak";

  private static final long FIXED = 1;

  private Seeds() {}

  /** The seed of this run. */
  public static long ofRun() {
    return Long.getLong(PROPERTY, FIXED);
  }

  /**
   * How often a test repeats one case.
   *
   * @param usual in the gate and the suites
   * @param soak under {@code ./check --soak}
   */
  public static int repetitions(int usual, int soak) {
    return Boolean.getBoolean(SOAK) ? soak : usual;
  }

  /** For a failure message: the command that runs this test class again with this run's seed. */
  public static String replay(Class<?> test) {
    return replay(test.getName());
  }

  /** For a failure message: the command that runs this test method again with this run's seed. */
  public static String replay(Class<?> test, String method) {
    return replay(test.getName() + "#" + method);
  }

  private static String replay(String selector) {
    Path module =
        Checkout.ROOT.relativize(Path.of("").toAbsolutePath()); // Tests run in their module.
    String suite = System.getProperty("suite");
    return "replay with: mvn%s -pl %s -am test '-Dtest=%s' -Dsurefire.failIfNoSpecifiedTests=false -D%s=%d%s"
        .formatted(
            suite == null ? "" : " -Dsuite=" + suite,
            module,
            selector,
            PROPERTY,
            ofRun(),
            Boolean.getBoolean(SOAK) ? " -D" + SOAK : "");
  }
}
