package org.quorate.clusterfs.space;

import java.util.Optional;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.DatabaseSpace.Level;
import org.quorate.clusterfs.sqlite.Reserve;
import org.quorate.clusterfs.tree.TreeRules;
import org.quorate.model.Message;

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
      return Optional.of(space.warning().text());
    }
    if (space.level() == Level.OK && logged != Level.OK) {
      logged = Level.OK;
      return Optional.of(
          "the file system of %s has enough free space again (%s)"
              .formatted(directory, mebibytes(space.freeBytes())));
    }
    return Optional.empty();
  }

  private Message warning(Level level, long freeBytes, Reserve held) {
    return switch (level) {
      case OK -> Message.EMPTY;
      case LOW ->
          Message.of(
              "clusterfs.space.low",
              "the file system of {directory} is low on space: {free} free. When it is full, /etc/pve becomes read-only on this node {when}. Free up space on it.",
              directory,
              mebibytes(freeBytes),
              noReserve.isEmpty()
                  ? Message.of(
                      "clusterfs.space.after-reserve", "once the database's reserve is used up")
                  : Message.of("clusterfs.space.at-once", "at once"));
      case RESERVE ->
          Message.of(
              "clusterfs.space.reserve",
              "the file system of {directory} is full: the database is using its reserve and can grow by {size} before /etc/pve becomes read-only on this node. Free up space on it.",
              directory,
              mebibytes(held.pageBytes()));
      case CRITICAL ->
          Message.of(
              "clusterfs.space.critical",
              "the file system of {directory} is full and the database has {reserve}: /etc/pve is read-only on this node as soon as a write fails. Free up space on it.",
              directory,
              noReserve.isEmpty()
                  ? Message.of("clusterfs.space.little-reserve", "little or no reserve left")
                  : Message.of("clusterfs.space.no-reserve", "no reserve"));
    };
  }

  private static Message mebibytes(long bytes) {
    return Message.of(
        "clusterfs.space.mebibytes", "{n} MiB", Message.decimal(bytes / (double) (1 << 20), 1));
  }
}
