package org.quorate.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** The source tree in which the tests run. */
public final class Checkout {
  /** Its top directory. Tests run in the directory of their module, one or two levels below. */
  public static final Path ROOT = root();

  private Checkout() {}

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    for (Path directory = here; directory != null; directory = directory.getParent()) {
      if (Files.exists(directory.resolve("ARCHITECTURE.md"))) {
        return directory;
      }
    }
    return here;
  }
}
