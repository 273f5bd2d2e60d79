package org.quorate.host.command;

import java.io.IOException;
import java.util.List;

/** Programs of the host. */
@FunctionalInterface
public interface HostCommands {
  /**
   * Runs one to its end.
   *
   * @return what it wrote to its output
   * @throws IOException when it cannot be started, fails, or does not end; with its words
   */
  String run(List<String> argv) throws IOException, InterruptedException;

  /** As {@link #run}, without a time limit: for work that grows with a disk's size. */
  default String runToEnd(List<String> argv) throws IOException, InterruptedException {
    return run(argv);
  }

  /** The same of a program whose exit code tells of something else than its own failure. */
  default String output(List<String> argv) throws IOException, InterruptedException {
    return run(argv);
  }
}
