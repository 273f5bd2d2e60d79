package org.quorate.clusterfs.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.Program;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Corosync's own programs to test and reload its configuration.
 *
 * @param testCommand exits with {@link #REFUSED} if Corosync would not start with the file that
 *     COROSYNC_MAIN_CONFIG_FILE names (corosync(8))
 * @param reloadCommand makes the running Corosync daemons re-read their files
 * @param version of the configuration that this node's Corosync runs with; 0 if it is not running
 */
record CorosyncProgram(List<String> testCommand, List<String> reloadCommand, LongSupplier version) {
  private static final Logger LOG = LoggerFactory.getLogger(CorosyncProgram.class);
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final int OUTPUT_MAX = 4096;

  /** Corosync's exit status for a configuration it cannot use. */
  static final int REFUSED = 8;

  /** Terminated by a signal: 3.1.7 fails an assertion on a non-numeric config_version. */
  private static final int SIGNALLED = 128;

  /** The exit status after SIGKILL. */
  private static final int KILLED = SIGNALLED + 9;

  static CorosyncProgram installed() {
    return new CorosyncProgram(
        List.of("corosync", "-t"),
        List.of("corosync-cfgtool", "-R"),
        CorosyncProgram::runningVersion);
  }

  private static long runningVersion() {
    try (Cmap corosync = Cmap.connect()) {
      return corosync.configVersion();
    } catch (CorosyncUnavailable readsItsFileWhenItStarts) {
      return 0;
    }
  }

  /** Corosync's objection to a file; also empty if the test cannot be run. */
  Optional<String> error(Path file) throws InterruptedException {
    try {
      Program.Result test =
          Program.of(testCommand)
              .environment("COROSYNC_MAIN_CONFIG_FILE", file.toString())
              .mergeErrors()
              .inheritOomScore()
              .outputLimit(ReadLimit.DEFAULT)
              .run(LIMIT);
      String said = test.output().substring(0, Math.min(test.output().length(), OUTPUT_MAX));
      int code = test.exitCode();
      return code == REFUSED || code >= SIGNALLED
          ? Optional.of(said.strip().replace('\n', ' '))
          : Optional.empty();
    } catch (Program.TimedOut hung) {
      return Optional.of(String.valueOf(hung.getMessage()));
    } catch (IOException notInstalled) {
      LOG.debug("{}: {}", testCommand, notInstalled.getMessage());
      return Optional.empty();
    }
  }

  void reload() throws IOException, InterruptedException {
    int code;
    try {
      code = Program.of(reloadCommand).inheritOomScore().run(LIMIT).exitCode();
    } catch (Program.TimedOut hung) {
      code = KILLED;
    }
    if (code != 0) {
      LOG.warn(
          "{} exited with {}: a node still runs its old configuration, or applied only part of"
              + " the new one; check the corosync log on each node",
          reloadCommand,
          code);
    }
  }
}
