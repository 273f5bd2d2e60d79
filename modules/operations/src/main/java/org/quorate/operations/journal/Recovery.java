package org.quorate.operations.journal;

import java.io.IOException;
import org.quorate.model.Progress;

/** Finishes or rolls back the interrupted operations of one kind. */
@FunctionalInterface
public interface Recovery {
  /** The result of one attempt. */
  enum Outcome {
    /** Nothing is left to do; the journal removes the record unless it was rewritten meanwhile. */
    DONE,
    /** A precondition such as quorum or a lock is missing; the record stays. */
    RETRY
  }

  /**
   * Makes one attempt. It must be idempotent, because the daemon can crash here too. It may block:
   * each record has its own thread. An exception counts as {@link Outcome#RETRY} and is reported.
   *
   * @param log writes to the daemon's log and to the log of the interrupted task
   */
  Outcome recover(Operation operation, Progress log) throws IOException, InterruptedException;
}
