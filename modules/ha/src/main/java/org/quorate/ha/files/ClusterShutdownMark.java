package org.quorate.ha.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * Marks a shutdown of the whole cluster. quorate-api sets it, and while it is set this node's LRM
 * starts and migrates no guest. It expires unless it is renewed, and does not survive a reboot, so
 * HA resumes automatically whatever the outcome of the shutdown.
 */
public final class ClusterShutdownMark {
  /** Several renewals may be missed on a busy node. */
  public static final Duration LIFETIME = Duration.ofSeconds(120);

  private final Path file;
  private final LongSupplier bootMs;

  /**
   * @param run {@code /run/quorate}
   * @param bootMs milliseconds since boot
   */
  public ClusterShutdownMark(Path run, LongSupplier bootMs) {
    this.file = run.resolve("cluster-shutdown");
    this.bootMs = bootMs;
  }

  /** Sets the mark, or renews it. */
  public synchronized void set() throws IOException {
    DurableFile.writeUnsynced(file, bootMs.getAsLong() + "\n");
  }

  public synchronized void clear() throws IOException {
    Files.deleteIfExists(file);
  }

  public boolean isSet() {
    try {
      String text = ReadLimit.DEFAULT.readString(file).strip();
      return text.matches("[0-9]{1,15}")
          && bootMs.getAsLong() - Long.parseLong(text) < LIFETIME.toMillis();
    } catch (IOException none) {
      return false;
    }
  }
}
