package org.quorate.ha.guestcalls.host;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.quorate.model.Quoted;
import org.quorate.model.io.ReadLimit;

/**
 * Runs programs of the host. Their output goes to a file, so they keep running when this daemon
 * restarts.
 */
final class HostProgram {
  /** Only the tail of a program's output is needed to explain its failure. */
  private static final int SAID_MAX = 500;

  private static final File NOTHING = new File("/dev/null");

  private final Path run;

  /**
   * A program's result.
   *
   * @param code its exit code; -1 if it was killed on timeout
   * @param said the last line of its output
   */
  record Ended(int code, String said) {
    boolean ok() {
      return code == 0;
    }
  }

  /**
   * @param run for the files that programs write to: {@code /run/quorate}
   */
  HostProgram(Path run) {
    this.run = run;
  }

  /**
   * Runs the program and waits for it.
   *
   * @param name of its output file
   * @param argv the program and its verbatim arguments
   */
  Ended run(String name, List<String> argv, Duration limit)
      throws IOException, InterruptedException {
    Files.createDirectories(run);
    Path output = run.resolve(name + ".log");
    Process process =
        new ProcessBuilder(argv)
            .redirectInput(NOTHING)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      process.destroy();
      return new Ended(-1, "timed out after " + limit.toSeconds() + " s");
    }
    return new Ended(process.exitValue(), lastLine(output));
  }

  private static String lastLine(Path output) throws IOException {
    String text = new String(ReadLimit.DEFAULT.readBytes(output), StandardCharsets.UTF_8).strip();
    String last = text.substring(text.lastIndexOf('\n') + 1);
    return Quoted.of(last.length() > SAID_MAX ? last.substring(0, SAID_MAX) : last);
  }
}
