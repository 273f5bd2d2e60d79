package org.quorate.remote.plan.machine;

/**
 * Decides which phase of a run follows. The phase is in the journal before its work begins. A phase
 * that follows itself is repeated by the journal's recovery.
 *
 * <pre>
 * phase      | done       | failed     | crashed
 * NEW        | END        | END        | END
 * COPY       | BOOT       | CLEAN_UP   | CLEAN_UP
 * BOOT       | CLEAN_UP   | CLEAN_UP   | CLEAN_UP
 * CLEAN_UP   | REPORT     | REPORT     | CLEAN_UP
 * PREPARE    | SHUT_DOWN  | SETTLE     | SETTLE
 * SHUT_DOWN  | FINAL_SYNC | SETTLE     | SETTLE
 * FINAL_SYNC | RELEASE    | SETTLE     | SETTLE
 * RELEASE    | HAND_OVER  | SETTLE     | SETTLE
 * HAND_OVER  | SETTLE     | SETTLE     | SETTLE
 * SETTLE     | AWAIT      | SETTLE     | SETTLE
 * AWAIT      | REPORT     | REPORT     | AWAIT
 * ACQUIRE    | ACTIVATE   | ACQUIRE    | ACQUIRE
 * ACTIVATE   | START      | ACTIVATE   | ACTIVATE
 * START      | PROTECT    | START      | START
 * PROTECT    | REPORT     | PROTECT    | PROTECT
 * REPORT     | END        | REPORT     | REPORT
 * END        | END        | END        | END
 * </pre>
 *
 * A test and the sending side of a switchover thus roll back, and the side that takes guests over
 * always continues. The failure of a single guest there is a result, not a failed phase. PREPARE
 * changes no guest, but its run may have inherited stopped ones from a failed node's.
 */
public final class RunMachine {
  /** Their names are stored in the journal. */
  public enum Phase {
    /** Nothing has been changed. A run leaves it for COPY, PREPARE or ACQUIRE. */
    NEW,
    COPY,
    BOOT,
    CLEAN_UP,
    /** Checks, and syncs while the guests run. */
    PREPARE,
    SHUT_DOWN,
    FINAL_SYNC,
    RELEASE,
    HAND_OVER,
    /** Finds out where each guest is, and starts those again that stay here. */
    SETTLE,
    /** Waits for the other cluster's result. */
    AWAIT,
    /** Accepts the guests of a switchover, or takes those of a failover. */
    ACQUIRE,
    ACTIVATE,
    START,
    /** Adds the guests to HA and replicates them back. */
    PROTECT,
    REPORT,
    END
  }

  /** How the work of a phase has ended. */
  public enum Event {
    DONE,
    /** With an error, or because its task was stopped. */
    FAILED,
    /** A recovery has found the phase in the journal. */
    CRASHED
  }

  private RunMachine() {}

  public static Phase next(Phase phase, Event event) {
    boolean done = event == Event.DONE;
    return switch (phase) {
      case NEW, END -> Phase.END;
      case COPY -> done ? Phase.BOOT : Phase.CLEAN_UP;
      case BOOT -> Phase.CLEAN_UP;
      case CLEAN_UP, AWAIT -> event == Event.CRASHED ? phase : Phase.REPORT;
      case PREPARE -> done ? Phase.SHUT_DOWN : Phase.SETTLE;
      case SHUT_DOWN -> done ? Phase.FINAL_SYNC : Phase.SETTLE;
      case FINAL_SYNC -> done ? Phase.RELEASE : Phase.SETTLE;
      case RELEASE -> done ? Phase.HAND_OVER : Phase.SETTLE;
      case HAND_OVER -> Phase.SETTLE;
      case SETTLE -> done ? Phase.AWAIT : phase;
      case ACQUIRE -> done ? Phase.ACTIVATE : phase;
      case ACTIVATE -> done ? Phase.START : phase;
      case START -> done ? Phase.PROTECT : phase;
      case PROTECT -> done ? Phase.REPORT : phase;
      case REPORT -> done ? Phase.END : phase;
    };
  }
}
