package org.quorate.guest.diskmove;

/**
 * What becomes of a disk whose move between nodes nobody ends any more, because a daemon or a node
 * was lost on the way. Decided only with quorum.
 *
 * <pre>
 * | disk     | the guest is   | decision | why
 * | arriving | HERE_MOVING    | NAME     | its source gave it, with whole copies
 * | arriving | HERE           | FORGET   | somebody brought it: the copy need not be whole
 * | arriving | AWAY_MOVING    | WAIT     |
 * | arriving | AWAY           | FREE     |
 * | arriving | AWAY_WITH_COPY | FREE     |
 * | left     | HERE_MOVING    | FORGET   | it is the guest's disk
 * | left     | HERE           | FORGET   |
 * | left     | AWAY_MOVING    | WAIT     | it may be given back
 * | left     | AWAY           | WAIT     | this may be all that there is of the disk
 * | left     | AWAY_WITH_COPY | FREE     |
 * </pre>
 */
public enum OrphanedDiskAction {
  /** It is the guest's disk, and gets its name. */
  NAME,
  /** It stays as it is, and is not looked at again. */
  FORGET,
  WAIT,
  FREE;

  /** Where the guest's configuration is; moving means with the move's lock. */
  public enum GuestLocation {
    HERE_MOVING,
    HERE,
    AWAY_MOVING,
    /** On another node, or on none. */
    AWAY,
    /** On another node, which says that it has all of its disks. */
    AWAY_WITH_COPY
  }

  /** For the copy on the move's target. */
  public static OrphanedDiskAction arriving(GuestLocation guest) {
    return switch (guest) {
      case HERE_MOVING -> NAME;
      case HERE -> FORGET;
      case AWAY_MOVING -> WAIT;
      case AWAY, AWAY_WITH_COPY -> FREE;
    };
  }

  /** For the volume on the move's source, once that has begun to give the guest away. */
  public static OrphanedDiskAction left(GuestLocation guest) {
    return switch (guest) {
      case HERE_MOVING, HERE -> FORGET;
      case AWAY_MOVING, AWAY -> WAIT;
      case AWAY_WITH_COPY -> FREE;
    };
  }
}
