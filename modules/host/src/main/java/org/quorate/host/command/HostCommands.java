package org.quorate.host.command;

import java.io.IOException;
import java.util.List;

/** Runs programs on the host. */
@FunctionalInterface
public interface HostCommands {
  /**
   * Runs a program to completion.
   *
   * @return its standard output
   * @throws IOException if it cannot be started, fails, or times out; with its error message
   */
  String run(List<String> argv) throws IOException, InterruptedException;

  /** As {@link #run}, without a time limit: for work that grows with a disk's size. */
  default String runToEnd(List<String> argv) throws IOException, InterruptedException {
    return run(argv);
  }

  /**
   * As {@link #run}, for a program whose exit code reports something other than its own failure.
   */
  default String output(List<String> argv) throws IOException, InterruptedException {
    return run(argv);
  }
}
