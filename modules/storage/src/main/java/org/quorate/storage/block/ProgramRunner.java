package org.quorate.storage.block;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.quorate.model.process.Program;
import org.quorate.model.process.Uninterruptible;

/** Runs programs of the host that have to succeed. */
@FunctionalInterface
public interface ProgramRunner {
  /** Ends a query or a small change that hangs. */
  Duration LIMIT = Duration.ofMinutes(2);

  /** The host's own. */
  ProgramRunner REAL =
      new ProgramRunner() {
        @Override
        public String run(List<String> argv) throws IOException {
          return run(argv, LIMIT);
        }

        @Override
        public String runToEnd(List<String> argv) throws IOException {
          return run(argv, Program.NO_LIMIT);
        }

        private String run(List<String> argv, Duration limit) throws IOException {
          Program.Result result = Uninterruptible.get(() -> Program.run(argv, limit));
          if (result.exitCode() != 0) {
            throw new IOException(
                argv.getFirst() + " failed: " + result.errors().replaceAll("\\s*\\R\\s*", "; "));
          }
          return result.output();
        }
      };

  /**
   * Runs a program that is killed after {@link #LIMIT}.
   *
   * @return what the program wrote
   * @throws IOException with what it complained of
   */
  String run(List<String> argv) throws IOException;

  /**
   * As {@link #run}, without a time limit: for work that grows with a disk's size, or that does
   * damage when it is killed halfway.
   */
  default String runToEnd(List<String> argv) throws IOException {
    return run(argv);
  }
}
