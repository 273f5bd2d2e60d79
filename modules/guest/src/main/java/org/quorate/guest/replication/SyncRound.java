package org.quorate.guest.replication;

import java.time.Duration;
import java.util.Map;

/**
 * The source of a replica: decides what is done next from what came of the last. Whatever breaks
 * off, the disks' bitmaps say what the target lacks, and the next round goes on from there.
 *
 * <pre>
 * | from   | answer   | to     | why
 * | ASK    | DONE     | TAKE   | the target says what it has
 * | ASK    | GOING_ON | ASK    | it still writes the last moment into its replica
 * | ASK    | NOT_DONE | FAILED | it refused, or does not answer
 * | TAKE   | DONE     | SEND   | the moment is taken, its changes are marked from now on
 * | TAKE   | NOT_DONE | FAILED |
 * | SEND   | DONE     | COMMIT | all of it has arrived
 * | SEND   | NOT_DONE | KEEP   |
 * | COMMIT | DONE     | WHOLE  | the replica will show this moment, whatever happens
 * | COMMIT | GOING_ON | COMMIT | it is being written to the target's disks
 * | COMMIT | UNKNOWN  | COMMIT | asked again; FAILED after {@link #PATIENCE}, and nothing is lost
 * | COMMIT | NOT_DONE | FAILED | the target has lost it
 * | KEEP   | DONE     | FAILED | what has arrived stays, and what lacks is marked
 * | KEEP   | NOT_DONE | FAILED | the next round begins with the replica
 * </pre>
 *
 * @param reason why it fails, the first reason; empty while it does not
 * @param sinceMs when somebody last knew how it stands, on a monotonic clock
 */
public record SyncRound(Stage stage, String reason, long sinceMs) {
  /** A quorate-api that restarts answers sooner. */
  public static final Duration PATIENCE = Duration.ofSeconds(60);

  /** What is done next. */
  public enum Stage {
    /** Asks the target what it has. */
    ASK,
    /** Has the target make room, and takes the moment. */
    TAKE,
    /** Copies the disks as they were. */
    SEND,
    /** Has the target make it its replica. */
    COMMIT,
    /** Keeps what has arrived, for the next round. */
    KEEP,
    /** Over: the target has this moment. */
    WHOLE,
    /** Over: it has an earlier one, or none. */
    FAILED
  }

  /** What came of it. */
  public enum Answer {
    DONE,
    GOING_ON,
    NOT_DONE,
    UNKNOWN
  }

  private static final Map<Stage, Map<Answer, Stage>> NEXT =
      Map.of(
          Stage.ASK,
          Map.of(
              Answer.DONE, Stage.TAKE,
              Answer.GOING_ON, Stage.ASK,
              Answer.NOT_DONE, Stage.FAILED),
          Stage.TAKE,
          Map.of(Answer.DONE, Stage.SEND, Answer.NOT_DONE, Stage.FAILED),
          Stage.SEND,
          Map.of(Answer.DONE, Stage.COMMIT, Answer.NOT_DONE, Stage.KEEP),
          Stage.COMMIT,
          Map.of(
              Answer.DONE, Stage.WHOLE,
              Answer.GOING_ON, Stage.COMMIT,
              Answer.UNKNOWN, Stage.COMMIT,
              Answer.NOT_DONE, Stage.FAILED),
          Stage.KEEP,
          Map.of(Answer.DONE, Stage.FAILED, Answer.NOT_DONE, Stage.FAILED));

  public static SyncRound begin(long nowMs) {
    return new SyncRound(Stage.ASK, "", nowMs);
  }

  public boolean over() {
    return stage == Stage.WHOLE || stage == Stage.FAILED;
  }

  /**
   * The next stage.
   *
   * @param why the reason of an answer that is not good
   * @throws IllegalStateException for an answer that the stage's work cannot have
   */
  public SyncRound answered(Answer answer, String why, long nowMs) {
    Stage next = NEXT.getOrDefault(stage, Map.of()).get(answer);
    if (next == null) {
      throw new IllegalStateException(stage + " " + answer);
    }
    boolean silent = answer == Answer.UNKNOWN;
    if (silent && nowMs - sinceMs >= PATIENCE.toMillis()) {
      next = Stage.FAILED;
    }
    boolean failing = next == Stage.FAILED || next == Stage.KEEP;
    return new SyncRound(
        next, reason.isEmpty() && failing ? why : reason, silent ? sinceMs : nowMs);
  }
}
