package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.io.ErrorText;

/**
 * Synchronizes ZFS commands with udev, which creates and removes the links below {@code /dev/zvol}
 * after the command has returned, and briefly opens a volume whenever a writer closes it.
 */
record Zvols(ProgramRunner programs) {
  /** A loaded host's udev can lag by many seconds. */
  private static final Duration UDEV_LIMIT = Duration.ofSeconds(60);

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Retry WHILE_BUSY = new Retry("is busy", Duration.ofSeconds(15), PAUSE);

  /** The link to a volume or snapshot, given with its dataset. */
  static Path device(String name) {
    return Path.of("/dev/zvol", name);
  }

  /** Runs a zfs(8) command that needs its volume closed, without a time limit. */
  void change(String... command) throws IOException {
    List<String> argv = new ArrayList<>(List.of("zfs"));
    argv.addAll(List.of(command));
    WHILE_BUSY.run(() -> programs.runToEnd(argv));
  }

  /** Unlike {@code udevadm settle}, this also waits for an event that is not queued yet. */
  void awaitDevice(String name) throws IOException {
    Path device = device(name);
    if (Files.exists(device)) {
      return;
    }
    String seconds = Long.toString(UDEV_LIMIT.toSeconds());
    try {
      programs.run(List.of("udevadm", "wait", "--timeout", seconds, device.toString()));
    } catch (IOException missing) {
      throw new IOException(
          "device '%s' did not appear (%s). Check that udev runs and that 'volmode' is not 'none'"
              .formatted(device, ErrorText.describe(missing)),
          missing);
    }
  }

  /** Until the old link is gone, the next volume of that name would lead to the wrong device. */
  void awaitRemoval(String name) throws IOException {
    Path device = device(name);
    Uninterruptible.run(() -> {
      long start = System.nanoTime();
      while (Files.exists(device, LinkOption.NOFOLLOW_LINKS)) {
        if (System.nanoTime() - start > UDEV_LIMIT.toNanos()) {
          throw new IOException(
              "udev did not remove the outdated link '" + device + "'. Check that udev runs");
        }
        Thread.sleep(PAUSE);
      }
    });
  }
}
