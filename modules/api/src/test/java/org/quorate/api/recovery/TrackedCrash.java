package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.quorate.model.Progress;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;

/** Crashes a tracked operation. Its record is kept, which unwinding the stack would remove. */
final class TrackedCrash {
  private static final class PowerFailure extends Error {
    private static final long serialVersionUID = 1;
  }

  private final Journal journal;
  private final OperationKind kind;

  /** The records at the moment of the crash. */
  private List<Operation> records = List.of();

  TrackedCrash(Journal journal, OperationKind kind) {
    this.journal = journal;
    this.kind = kind;
  }

  /** The error that a fake throws to crash the operation now. */
  Error now() {
    try {
      records = journal.list(kind);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return new PowerFailure();
  }

  /** A task log that crashes the operation at the first line that starts with {@code prefix}. */
  Progress atLine(String prefix) {
    return new Progress() {
      @Override
      public void line(String text) {
        if (text.startsWith(prefix)) {
          throw now();
        }
      }

      @Override
      public void warn(String text) {
        line(text);
      }
    };
  }

  /** Runs the operation until it crashes. */
  void run(ThrowingCallable operation) throws IOException {
    assertThatThrownBy(operation).isInstanceOf(PowerFailure.class);
    assertThat(records).hasSize(1);
    journal.write(records.getFirst());
  }
}
