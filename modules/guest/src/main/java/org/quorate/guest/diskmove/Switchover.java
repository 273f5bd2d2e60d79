package org.quorate.guest.diskmove;

/**
 * How a running guest goes over to the copy of a disk. QEMU's mirror keeps both volumes alike, so
 * either name in the configuration is right; it is ended only when the cluster has acknowledged the
 * name of the volume that stays. A write that failed may have been done.
 *
 * <pre>
 * | from    | outcome | to      | why
 * | NAME    | DONE    | SWITCH  |
 * | NAME    | FAILED  | RESTORE |
 * | NAME    | UNKNOWN | RESTORE | the others may have the copy's name
 * | SWITCH  | DONE    | MOVED   |
 * | SWITCH  | FAILED  | RESTORE | the mirror broke, and the copy falls behind
 * | SWITCH  | UNKNOWN | LATER   | QEMU is silent
 * | RESTORE | DONE    | GIVE_UP |
 * | RESTORE | FAILED  | LATER   |
 * | RESTORE | UNKNOWN | LATER   | the mirror goes on until there is quorum
 * | GIVE_UP | DONE    | STAYED  |
 * | GIVE_UP | FAILED  | LATER   |
 * | GIVE_UP | UNKNOWN | LATER   |
 * </pre>
 */
public enum Switchover {
  /** Writes the configuration with the copy, and the old volume as unused. */
  NAME,
  /** Has QEMU use the copy alone. */
  SWITCH,
  /** Writes the configuration with the old volume. */
  RESTORE,
  /** Ends the mirror. */
  GIVE_UP,
  /** Over: the old volume may be freed. */
  MOVED,
  /** Over: the copy may be freed. */
  STAYED,
  /** Over for now: nothing may be freed, and it goes on with {@link #takenOver}. */
  LATER;

  /** What came of a stage's work. */
  public enum Outcome {
    DONE,
    FAILED,
    UNKNOWN
  }

  /**
   * Where a move goes on that was left.
   *
   * @param namesCopy what this node sees of the configuration; it is written again either way
   */
  public static Switchover takenOver(boolean namesCopy) {
    return namesCopy ? NAME : RESTORE;
  }

  public boolean over() {
    return this == MOVED || this == STAYED || this == LATER;
  }

  /** The next stage. */
  public Switchover after(Outcome outcome) {
    boolean done = outcome == Outcome.DONE;
    return switch (this) {
      case NAME -> done ? SWITCH : RESTORE;
      case SWITCH ->
          switch (outcome) {
            case DONE -> MOVED;
            case FAILED -> RESTORE;
            case UNKNOWN -> LATER;
          };
      case RESTORE -> done ? GIVE_UP : LATER;
      case GIVE_UP -> done ? STAYED : LATER;
      case MOVED, STAYED, LATER -> throw new IllegalStateException("it is over");
    };
  }
}
