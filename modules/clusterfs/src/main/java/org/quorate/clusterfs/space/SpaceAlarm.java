package org.quorate.clusterfs.space;

import java.util.Locale;
import java.util.Optional;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.DatabaseSpace.Level;
import org.quorate.clusterfs.sqlite.Reserve;
import org.quorate.clusterfs.tree.TreeRules;

/**
 * Rates free space, and decides what is logged: each level once when it is first reached, and the
 * end of the shortage.
 */
final class SpaceAlarm {
  /** Below this, or a fifth of a smaller file system, space is low. */
  private static final long LOW_BYTES_MAX = 1L << 30;

  /** With less, one write to /etc/pve may not fit. */
  static final long FULL_BYTES = TreeRules.FILE_BYTES_MAX;

  private final String directory;
  private final long totalBytes;
  private final Reserve target;
  private final String noReserve;

  /** The highest level that was logged; reset when the shortage ends. */
  private Level logged = Level.OK;

  /**
   * @param noReserve why no reserve is kept; otherwise empty
   */
  SpaceAlarm(String directory, long totalBytes, Reserve target, String noReserve) {
    this.directory = directory;
    this.totalBytes = totalBytes;
    this.target = target;
    this.noReserve = noReserve;
  }

  DatabaseSpace rate(long freeBytes, Reserve held) {
    Level level = level(freeBytes, held);
    return new DatabaseSpace(
        level,
        freeBytes,
        totalBytes,
        held.bytes(),
        held.pageBytes(),
        noReserve,
        warning(level, freeBytes, held));
  }

  private Level level(long freeBytes, Reserve held) {
    if (freeBytes < FULL_BYTES) {
      boolean enough =
          held.pageBytes() > target.pageBytes() / 4 && held.logBytes() > target.logBytes() / 4;
      return enough ? Level.RESERVE : Level.CRITICAL;
    }
    long low = Math.min(LOW_BYTES_MAX, totalBytes / 5);
    // A shortage ends a quarter above the threshold, so that a value near it is logged once.
    return freeBytes < (logged == Level.OK ? low : low + low / 4) ? Level.LOW : Level.OK;
  }

  /** The entry for the cluster log, if this rating needs one. */
  Optional<String> logEntry(DatabaseSpace space) {
    if (space.level().compareTo(logged) > 0) {
      logged = space.level();
      return Optional.of(space.warning());
    }
    if (space.level() == Level.OK && logged != Level.OK) {
      logged = Level.OK;
      return Optional.of(
          "the file system of %s has enough free space again (%s)"
              .formatted(directory, mebibytes(space.freeBytes())));
    }
    return Optional.empty();
  }

  private String warning(Level level, long freeBytes, Reserve held) {
    String subject = "the file system of " + directory;
    String remedy = " Free up space on it.";
    return switch (level) {
      case OK -> "";
      case LOW ->
          "%s is low on space: %s free. When it is full, /etc/pve becomes read-only on this node %s.%s"
              .formatted(
                  subject,
                  mebibytes(freeBytes),
                  noReserve.isEmpty() ? "once the database's reserve is used up" : "at once",
                  remedy);
      case RESERVE ->
          "%s is full: the database is using its reserve and can grow by %s before /etc/pve becomes read-only on this node.%s"
              .formatted(subject, mebibytes(held.pageBytes()), remedy);
      case CRITICAL ->
          "%s is full and the database has %s: /etc/pve is read-only on this node as soon as a write fails.%s"
              .formatted(
                  subject,
                  noReserve.isEmpty() ? "little or no reserve left" : "no reserve",
                  remedy);
    };
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
  }
}
