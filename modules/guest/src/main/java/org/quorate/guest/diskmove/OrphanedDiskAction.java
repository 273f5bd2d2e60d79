package org.quorate.guest.diskmove;

/**
 * Decides what happens to a disk whose migration was abandoned because a daemon or a node failed.
 * The decision requires quorum.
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
  /** It is the guest's disk and gets its final name. */
  NAME,
  /** It is left unchanged and no longer tracked. */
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
    /** On another node, which reports that it has all of the guest's disks. */
    AWAY_WITH_COPY
  }

  /** Decides for the copy on the migration target. */
  public static OrphanedDiskAction arriving(GuestLocation guest) {
    return switch (guest) {
      case HERE_MOVING -> NAME;
      case HERE -> FORGET;
      case AWAY_MOVING -> WAIT;
      case AWAY, AWAY_WITH_COPY -> FREE;
    };
  }

  /** Decides for the volume on the source, once the handover has begun. */
  public static OrphanedDiskAction left(GuestLocation guest) {
    return switch (guest) {
      case HERE_MOVING, HERE -> FORGET;
      case AWAY_MOVING, AWAY -> WAIT;
      case AWAY_WITH_COPY -> FREE;
    };
  }
}
