package org.quorate.operations.journal;

import java.io.IOException;
import java.util.function.UnaryOperator;

/**
 * An operation that this process is carrying out. The journal does not recover it until it is
 * closed. Closing it without {@link #finish} leaves the record to its {@link Recovery}.
 */
public final class RunningOperation implements AutoCloseable {
  private final Journal journal;
  private final Runnable release;

  /** The record as it was last written. */
  private Operation operation;

  /** Set once, by {@link #close}. */
  private boolean closed;

  RunningOperation(Journal journal, Operation operation, Runnable release) {
    this.journal = journal;
    this.operation = operation;
    this.release = release;
  }

  public synchronized Operation operation() {
    return operation;
  }

  /** Durably records the next phase. */
  public void advance(String phase) throws IOException {
    update(current -> current.inPhase(phase));
  }

  /** Durably changes the record. Call it before the change that the record describes. */
  public synchronized void update(UnaryOperator<Operation> change) throws IOException {
    Operation changed = change.apply(operation);
    journal.write(changed);
    operation = changed;
  }

  /** Removes the record: the operation is complete or was rolled back. */
  public synchronized void finish() throws IOException {
    journal.remove(operation.kind(), operation.subject());
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      release.run();
    }
  }
}
