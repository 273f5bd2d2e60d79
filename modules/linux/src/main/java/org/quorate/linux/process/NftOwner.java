package org.quorate.linux.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * An nft process that keeps tables with the flag {@code owner}. No other program can change such a
 * table, {@code nft flush ruleset} skips it, and it vanishes with the process. Not thread-safe.
 */
public final class NftOwner {
  private static final Duration POLL = Duration.ofMillis(20);

  /** With a writer of its own, the pipe to nft never ends. */
  private static final String KEEP_INPUT_OPEN = "exec nft --interactive 3>/proc/self/fd/0";

  /** Asks the kernel whether a script has taken effect, which an interactive nft does not say. */
  @FunctionalInterface
  public interface Effect {
    boolean isPresent() throws IOException, InterruptedException;
  }

  private final Process process;
  private final Path script;
  private final Path errors;

  private NftOwner(List<String> argv, Path script) throws IOException {
    this.script = script.toAbsolutePath();
    errors = Path.of(this.script + ".errors");
    Files.createDirectories(this.script.getParent());
    Files.deleteIfExists(errors); // an earlier owner may still have it open
    ProcessBuilder nft = new ProcessBuilder(argv);
    nft.environment().put("HOME", "/nonexistent"); // or it writes a history file
    process =
        nft.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(errors.toFile()).start();
  }

  /**
   * @param script a file for its input
   */
  public static NftOwner endingWithDaemon(Path script) throws IOException {
    return new NftOwner(List.of("nft", "--interactive"), script);
  }

  /** As {@link #endingWithDaemon}, but it runs until it is killed. */
  public static NftOwner outlivingDaemon(Path script) throws IOException {
    return new NftOwner(List.of("setsid", "sh", "-c", KEEP_INPUT_OPEN), script);
  }

  /** A name for a table that tells which process owns it. */
  public String tableName(String prefix) {
    return prefix + "_" + process.pid();
  }

  /** Runs one transaction. After a failure its result is unknown, so the process is killed. */
  public void apply(String commands, Effect effect, Duration limit)
      throws IOException, InterruptedException {
    try {
      DurableFile.writeUnsynced(script, commands);
      process.outputWriter().write("include \"" + script + "\"\n");
      process.outputWriter().flush();
      Deadline deadline = Deadline.after(limit);
      while (!effect.isPresent()) {
        Optional<String> error =
            ReadLimit.DEFAULT.readString(errors).lines().filter(NftOwner::isError).findFirst();
        if (error.isPresent()) {
          throw new IOException("nft has failed: " + error.get());
        } else if (!process.isAlive()) {
          throw new IOException("nft ended with exit code " + process.exitValue());
        } else if (deadline.hasPassed()) {
          throw new IOException("nft has not loaded the rules within " + limit.toSeconds() + " s");
        }
        deadline.backOff(POLL);
      }
    } catch (IOException | InterruptedException failed) {
      process.destroyForcibly();
      throw failed;
    }
  }

  private static boolean isError(String line) {
    return line.contains("Error: ");
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** The action must not block. */
  public void onExit(Runnable action) {
    var unused = process.onExit().thenRun(action);
  }

  /** Returns when its tables are gone. */
  public void end(Duration limit) throws IOException, InterruptedException {
    if (!process.destroyForcibly().waitFor(limit)) {
      throw new IOException("nft (PID " + process.pid() + ") does not exit");
    }
  }
}
