package org.quorate.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/**
 * Recordings and samples in {@code ../shared}, beside the checkout. The absence of that directory
 * is the only reason to skip a test that {@code ./check} accepts.
 */
public final class SharedData {
  /** {@code bin/count-tests} recognizes the accepted skips by this text. */
  public static final String ABSENT = "../shared is absent";

  /** Tests run in their module's directory. */
  private static final Path DIRECTORY = Checkout.ROOT.resolveSibling("shared");

  private SharedData() {}

  /**
   * The file or directory of that relative name. Skips the test without {@code ../shared}, and
   * fails it if that exists and lacks the name.
   */
  public static Path path(String name) {
    Assumptions.assumeTrue(Files.isDirectory(DIRECTORY), ABSENT + ": needs " + name);
    Path path = DIRECTORY.resolve(name);
    if (!Files.exists(path)) {
      throw new AssertionError(path + " does not exist");
    }
    return path;
  }
}
