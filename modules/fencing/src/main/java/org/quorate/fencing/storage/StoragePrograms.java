package org.quorate.fencing.storage;

import java.io.IOException;
import java.util.List;

/** Runs the programs by which storages are asked; they have a limit of time. */
@FunctionalInterface
public interface StoragePrograms {
  /**
   * @return what the program wrote
   * @throws Failed when it ended with another exit code than 0
   */
  String run(List<String> argv) throws IOException;

  /** A program said no, or could not do it. */
  final class Failed extends IOException {
    private static final long serialVersionUID = 1L;

    /** A shell's, and that of timeout(1). */
    private static final int NO_PROGRAM = 127;

    private final int exitCode;

    public Failed(String program, int exitCode) {
      super(
          exitCode == NO_PROGRAM
              ? "'" + program + "' is not installed"
              : "'" + program + "' failed with exit code " + exitCode);
      this.exitCode = exitCode;
    }

    public int exitCode() {
      return exitCode;
    }
  }
}
