package org.quorate.operations.journal;

import java.util.Optional;

/**
 * A record of the journal and the state of its recovery.
 *
 * @param lastError why the last attempt to recover it failed
 */
public record PendingOperation(Operation operation, State state, Optional<String> lastError) {
  /** Who works on the operation. */
  public enum State {
    /** The code that started it. */
    RUNNING,
    /** Its {@link Recovery}. */
    RECOVERING,
    /** Nobody, until the next attempt to recover it. */
    WAITING
  }
}
