package org.quorate.ha.daemon;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.fencing.lease.Lease;

/**
 * A restart of a daemon without which no lock can be refreshed. The script {@code announce-restart}
 * creates the empty file {@code ha-restarts/UNIT.EXPIRY}, with the expiry in milliseconds since
 * boot, and delays the restart while {@code UNIT.EXPIRY.waiting} exists.
 */
record AnnouncedRestart(Path file) {
  private static final Pattern NAME = Pattern.compile("[a-z-]+\\.([0-9]{1,15})");

  /**
   * The announcements that have not expired; none if they cannot be listed.
   *
   * @param run {@code /run/quorate}
   */
  static Set<AnnouncedRestart> current(Path run, long bootMs) {
    Path directory = directory(run);
    Set<AnnouncedRestart> current = new HashSet<>();
    for (String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
      Matcher parts = NAME.matcher(name);
      long leftMs = parts.matches() ? Long.parseLong(parts.group(1)) - bootMs : 0;
      if (leftMs > 0 && leftMs <= Lease.LOCK_LIFETIME_MS) {
        current.add(new AnnouncedRestart(directory.resolve(name)));
      }
    }
    return current;
  }

  static Path directory(Path run) {
    return run.resolve("ha-restarts");
  }

  boolean isWaiting() {
    return Files.exists(waiting());
  }

  /** Lets the restart begin. If this fails, the script's wait times out. */
  void proceed() {
    var unused = waiting().toFile().delete();
  }

  private Path waiting() {
    return Path.of(file + ".waiting");
  }
}
