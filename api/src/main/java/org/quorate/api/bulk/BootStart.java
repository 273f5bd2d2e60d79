package org.quorate.api.bulk;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.quorate.api.ApiException;
import org.quorate.api.Tasks;
import org.quorate.model.InvalidInput;
import org.quorate.model.UserId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.GuestConfig;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the guests that have {@code onboot} after a boot of the host, and not when only the daemon
 * was started again: a mark under /run, which a reboot empties, tells the two apart.
 */
public final class BootStart {
  private static final String MARK = "guests-at-boot";
  private static final String DONE = "done";

  /** Seconds, in the node's configuration. */
  private static final String DELAY = "startall-onboot-delay";

  private static final Duration RETRY = Duration.ofMillis(500);
  private static final Logger LOG = LoggerFactory.getLogger(BootStart.class);

  private final NodeGuests guests;
  private final Path mark;
  private final Path nodeConfig;
  private final boolean due;

  /**
   * Call before anything takes a guest's lock.
   *
   * @param run {@code /run/quorate}
   * @param locks where guests' lock files are: a daemon that knew no marks has left some
   * @param nodeConfig {@code /etc/pve/nodes/NODE/config}
   */
  public BootStart(NodeGuests guests, Path run, Path locks, Path nodeConfig) throws IOException {
    this.guests = guests;
    this.mark = run.resolve(MARK);
    this.nodeConfig = nodeConfig;
    if (!Files.exists(mark)) {
      Files.createDirectories(run);
      Files.writeString(mark, hasLocks(locks) ? DONE : "begun");
    }
    this.due = !ReadLimit.DEFAULT.readString(mark).equals(DONE);
  }

  private static boolean hasLocks(Path locks) throws IOException {
    if (!Files.isDirectory(locks)) {
      return false;
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(locks, "*.lock")) {
      return found.iterator().hasNext();
    }
  }

  /** Does it when it is due, as soon as the node knows its guests. */
  public void begin(Tasks tasks) {
    if (due) {
      Thread.ofVirtual().name("boot-start").start(() -> run(tasks));
    }
  }

  private void run(Tasks tasks) {
    try {
      while (!guests.wasShutDown() && !begun(tasks)) {
        Thread.sleep(RETRY);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** A node that waits for quorum shows it by its task, if it has guests to start at all. */
  private boolean begun(Tasks tasks) {
    try {
      boolean last = guests.isQuorate();
      if (guests.anyToStart()) {
        var unused =
            tasks.start(
                "startall",
                "",
                UserId.ROOT,
                log -> {
                  try {
                    guests.startAll(Selection.ALL, this::delay, log);
                  } finally {
                    Files.writeString(
                        mark, DONE); // not reached when the daemon dies: the next one goes on
                  }
                });
        return true;
      }
      if (last) {
        Files.writeString(mark, DONE);
      }
      return last;
    } catch (IOException | ApiException | InvalidInput again) {
      LOG.debug("guests to start after the boot cannot be looked for", again);
      return false;
    }
  }

  /** {@code startall-onboot-delay} of the node's configuration. */
  private Duration delay() throws IOException {
    try {
      String text =
          GuestConfig.parse(FileText.of(ReadLimit.DEFAULT.readBytes(nodeConfig)).text())
              .get(DELAY, "0");
      return Duration.ofSeconds(text.matches("[0-9]{1,3}") ? Long.parseLong(text) : 0);
    } catch (NoSuchFileException none) {
      return Duration.ZERO;
    }
  }
}
