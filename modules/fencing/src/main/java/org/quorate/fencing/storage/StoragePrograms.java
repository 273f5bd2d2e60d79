package org.quorate.fencing.storage;

import java.io.IOException;
import java.util.List;

/** Runs the programs that control storages, with a timeout. */
@FunctionalInterface
public interface StoragePrograms {
  /**
   * @return the program's output
   * @throws Failed if its exit code is not 0
   */
  String run(List<String> argv) throws IOException;

  /** A program refused the request or failed. */
  final class Failed extends IOException {
    private static final long serialVersionUID = 1L;

    /** The exit code of a shell, and of timeout(1), for a missing program. */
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
