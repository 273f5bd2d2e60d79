package org.quorate.guest.replication;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What a disk's next copy begins with, decided by what the target has and the source remembers. */
public enum SyncBase {
  /** Nothing: all of the disk is sent. */
  NOTHING,
  /** The replica: what changed since its moment is sent. */
  REPLICA,
  /** What an earlier round left half-way: what that lacks is sent. */
  REST,
  /** The replica as it is: the disk cannot have changed, and nothing is sent or opened. */
  SAME;

  private static final String SINCE = "replica-";

  /** How the names begin of bitmaps that say what a copy lacks which was broken off. */
  public static final String LACKING = "rest-";

  /**
   * The name of the bitmap in which a disk's changes since a moment are marked.
   *
   * @param job tells the replicas of a guest apart
   */
  public static String since(int job, SyncPoint point) {
    return SINCE + job + "-" + point.id();
  }

  /** The same of what a copy that was broken off lacks. */
  public static String lacking(int job, SyncPoint point) {
    return LACKING + job + "-" + point.id();
  }

  /**
   * Chooses.
   *
   * @param bitmaps those of the disk that can be relied on
   */
  public static SyncBase of(int job, Replica there, Set<String> bitmaps) {
    boolean rests = there.phase() == Replica.Phase.RESTING;
    if (rests && has(bitmaps, there.arriving().map(point -> lacking(job, point)))) {
      return REST;
    }
    return has(bitmaps, there.whole().map(point -> since(job, point))) ? REPLICA : NOTHING;
  }

  /** Whether a bitmap is of replication, of whatever job. */
  public static boolean isOurs(String bitmap) {
    return bitmap.matches("(" + SINCE + "|" + LACKING + ")[0-9]+-[0-9a-f]{16}");
  }

  private static boolean has(Set<String> bitmaps, Optional<String> name) {
    return name.filter(bitmaps::contains).isPresent();
  }

  /** The bitmap that says what is to be sent; empty for all of the disk. */
  public Optional<String> bitmap(int job, Replica there) {
    return switch (this) {
      case NOTHING, SAME -> Optional.empty();
      case REPLICA -> there.whole().map(point -> since(job, point));
      case REST -> there.arriving().map(point -> lacking(job, point));
    };
  }

  /** Those that are of no use any more, now that the target's state is known. */
  public static Set<String> useless(int job, Replica there, Set<String> bitmaps) {
    Set<String> useless = new TreeSet<>();
    for (String name : bitmaps) {
      boolean ours = name.startsWith(SINCE + job + "-") || name.startsWith(LACKING + job + "-");
      boolean useful =
          there.whole().filter(point -> name.equals(since(job, point))).isPresent()
              || there.arriving().filter(point -> name.endsWith("-" + point.id())).isPresent();
      if (ours && !useful) {
        useless.add(name);
      }
    }
    return useless;
  }
}
