package org.quorate.api.recovery;

import java.nio.file.Path;
import org.quorate.operations.journal.OperationKind;

/** Interrupts an operation of one kind for {@link RecoveryContractTest}. */
interface CrashScenario {
  OperationKind kind();

  /** Leaves the files of a daemon that crashed while the operation was in {@code phase}. */
  CrashedNode crashIn(String phase, Path directory) throws Exception;
}
