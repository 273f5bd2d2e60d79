package org.quorate.vm.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.node.Storages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cleans up each storage once after the daemon starts, and unmounts those that were removed. */
public record StorageRecovery(Storages storages, BooleanSupplier quorate) {
  /** The subject is the storage's ID. After a boot, quorum and a SAN can take a while. */
  public static final OperationKind KIND =
      OperationKind.persistent("storage-cleanup", "pending").retriedEvery(Duration.ofSeconds(30));

  private static final Logger log = LoggerFactory.getLogger(StorageRecovery.class);

  /** An unreadable storage.cfg must not delay the recovery of guests. */
  List<Operation> detect() {
    try {
      return storages.recoverable().stream().map(id -> KIND.of(id.toString())).toList();
    } catch (IOException | InvalidInput unreadable) {
      log.warn(
          "cannot check the storages for interrupted operations: {}",
          ErrorText.describe(unreadable));
      return List.of();
    }
  }

  Outcome recover(Operation operation, Progress progress) throws IOException, InterruptedException {
    try {
      storages.recover(new StorageId(operation.subject()));
    } catch (InvalidInput unusable) {
      progress.warn(
          "cannot check the storage for interrupted operations: " + ErrorText.describe(unusable));
    }
    return Outcome.DONE;
  }

  /** Ends the reservations that have outlived their operations. */
  void releaseVolumes(Journal journal) throws IOException {
    if (storages.reservations().hasLeftovers(journal::mayHave) && quorate.getAsBoolean()) {
      storages.reservations().sweep(journal::mayHave);
    }
  }

  /** Without quorum, storage.cfg may be outdated. */
  void unmountRemoved() throws IOException {
    if (storages.mayHaveObsoleteMounts() && quorate.getAsBoolean()) {
      storages.release();
    }
  }
}
