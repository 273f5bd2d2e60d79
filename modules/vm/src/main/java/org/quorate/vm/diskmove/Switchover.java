package org.quorate.vm.diskmove;

/**
 * Switches a running guest to the copy of a disk. QEMU's mirror keeps both volumes in sync, but
 * does not forward the guest's flushes, so the copy is named only after a flush. The mirror is
 * ended only when the cluster has acknowledged the name of the volume that stays. A write that
 * failed may have been done.
 *
 * <pre>
 * | from    | outcome | to      | why
 * | FLUSH   | DONE    | NAME    |
 * | FLUSH   | FAILED  | RESTORE | an earlier daemon may have named the copy
 * | FLUSH   | UNKNOWN | LATER   | QEMU is silent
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
  /** Makes the copy durable. The guest stays paused while the configuration may name it. */
  FLUSH,
  /** Writes the configuration with the copy, and the old volume as unused. */
  NAME,
  /** Switches QEMU to the copy. */
  SWITCH,
  /** Writes the configuration with the old volume. */
  RESTORE,
  /** Ends the mirror. */
  GIVE_UP,
  /** Finished: the old volume may be freed. */
  MOVED,
  /** Finished: the copy may be freed. */
  STAYED,
  /** Deferred: nothing may be freed, and {@link #takenOver} continues later. */
  LATER;

  /** The outcome of a stage. */
  public enum Outcome {
    DONE,
    FAILED,
    UNKNOWN
  }

  /**
   * The stage at which an interrupted move continues.
   *
   * @param namesCopy whether this node's view of the configuration references the copy; it is
   *     rewritten either way
   */
  public static Switchover takenOver(boolean namesCopy) {
    return namesCopy ? FLUSH : RESTORE;
  }

  public boolean over() {
    return this == MOVED || this == STAYED || this == LATER;
  }

  /** The next stage. */
  public Switchover after(Outcome outcome) {
    boolean done = outcome == Outcome.DONE;
    return switch (this) {
      case FLUSH ->
          switch (outcome) {
            case DONE -> NAME;
            case FAILED -> RESTORE;
            case UNKNOWN -> LATER;
          };
      case NAME -> done ? SWITCH : RESTORE;
      case SWITCH ->
          switch (outcome) {
            case DONE -> MOVED;
            case FAILED -> RESTORE;
            case UNKNOWN -> LATER;
          };
      case RESTORE -> done ? GIVE_UP : LATER;
      case GIVE_UP -> done ? STAYED : LATER;
      case MOVED, STAYED, LATER ->
          throw new IllegalStateException("the disk move has already finished");
    };
  }
}
