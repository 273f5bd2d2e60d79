package org.quorate.ha.manage.config;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.quorate.ha.files.HaFiles;

/**
 * The time at which temporarily disarmed HA re-arms itself. It is stored in {@code /etc/pve}, so it
 * takes effect whichever nodes are online then.
 */
public final class RearmTimer {

  /** Holds seconds since 1970. */
  private static final String FILE = "ha/quorate-arm-at";

  private final HaFiles files;
  private final InstantSource clock;

  public RearmTimer(HaFiles files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  public void set(Duration wait) throws IOException {
    files.tree().write(FILE, clock.instant().plus(wait).getEpochSecond() + "\n");
  }

  public void clear() throws IOException {
    files.tree().remove(FILE);
  }

  /**
   * Empty if no re-arming is scheduled. An unreadable file counts as overdue, since armed is the
   * safer state.
   */
  public static Optional<Instant> due(HaFiles files) throws IOException {
    return files
        .tree()
        .read(FILE)
        .map(text -> text.strip().matches("[0-9]{1,11}") ? Long.parseLong(text.strip()) : 0)
        .map(Instant::ofEpochSecond);
  }

  /** Whether the time has come. */
  public boolean isOver() throws IOException {
    return due(files).filter(time -> !time.isAfter(clock.instant())).isPresent();
  }
}
