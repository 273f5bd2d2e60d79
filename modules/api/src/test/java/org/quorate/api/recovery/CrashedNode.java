package org.quorate.api.recovery;

import org.quorate.operations.journal.Journal;

/** The files that a crashed daemon left. */
interface CrashedNode {
  /**
   * Builds the next daemon on these files. Its journal has the recovery registered and the
   * interrupted operation pending, and its loop is not started.
   */
  Journal restart() throws Exception;

  /** Asserts that the operation is complete or rolled back, and that no data was lost. */
  void verifyRecovered() throws Exception;
}
