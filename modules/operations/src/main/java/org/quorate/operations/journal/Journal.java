package org.quorate.operations.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.quorate.linux.process.OperationGuard;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.operations.journal.PendingOperation.State;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of a node's long operations. An operation writes its record before its first change
 * and removes it after its last; the {@link Recovery} of its kind handles a record that remains.
 * See docs/internals/design/0016-operation-journal.md.
 *
 * <p>Every write of a persistent record is on disk when it returns, even if the thread is
 * interrupted.
 */
public final class Journal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  private final RecordFiles files;

  /**
   * Each lifetime has its own loop and locks, so that a hung root disk does not stop the
   * supervision of migrations and frozen file systems, whose records are in memory.
   */
  private final RecoveryLoop persistentLoop;

  private final RecoveryLoop untilRebootLoop;

  /** Set once by {@link #completeDetection}. */
  private volatile boolean detectionComplete;

  /**
   * @param persistent the directory of the records that outlive a reboot
   * @param untilReboot the directory of the others, below {@code /run}
   * @param taskLogs adds a line to the log of an interrupted task
   */
  public Journal(Path persistent, Path untilReboot, BiConsumer<Upid, String> taskLogs) {
    this.files = new RecordFiles(persistent, untilReboot);
    this.persistentLoop = new RecoveryLoop(files, taskLogs);
    this.untilRebootLoop = new RecoveryLoop(files, taskLogs);
  }

  private RecoveryLoop loop(OperationKind kind) {
    return switch (kind.lifetime()) {
      case PERSISTENT -> persistentLoop;
      case UNTIL_REBOOT -> untilRebootLoop;
    };
  }

  private Claims claims(OperationKind kind) {
    return loop(kind).claims();
  }

  /**
   * The journal of a node.
   *
   * @param state normally {@code /var/lib/quorate}
   * @param run normally {@code /run}
   */
  public static Journal ofNode(Path state, Path run, BiConsumer<Upid, String> taskLogs) {
    return new Journal(state.resolve("operations"), run.resolve("quorate/operations"), taskLogs);
  }

  /** A journal in two subdirectories of {@code directory} that reports to no task. */
  public static Journal in(Path directory) {
    return new Journal(
        directory.resolve("operations"), directory.resolve("run-operations"), (task, line) -> {});
  }

  /** Sets the recovery of a kind. The loop may call it from now on. */
  public void register(OperationKind kind, Recovery recovery) {
    loop(kind).register(kind, recovery);
  }

  /** The registered kinds, sorted by name. */
  public List<OperationKind> kinds() {
    return Stream.concat(persistentLoop.kinds().stream(), untilRebootLoop.kinds().stream())
        .sorted(Comparator.comparing(OperationKind::name))
        .toList();
  }

  /** Starts the recovery loops. */
  public void start(Scheduler scheduler) {
    persistentLoop.schedule(scheduler, "operation-recovery");
    untilRebootLoop.schedule(scheduler, "process-recovery");
  }

  /** Makes one attempt, in this thread, for each record of a kind that nobody works on. */
  public void recoverNow(OperationKind kind) throws IOException, InterruptedException {
    loop(kind).recoverNow(kind);
  }

  /**
   * Makes one attempt, in this thread, for a record that would keep the next operation from
   * beginning. An attempt in progress may finish first. After a failure the record stays.
   *
   * @param recovery must not wait for a lock that the caller holds
   */
  public void recoverFirst(OperationKind kind, String subject, Recovery recovery)
      throws InterruptedException {
    loop(kind).recoverFirst(kind, subject, recovery);
  }

  /**
   * Writes the first record of an operation and keeps the recovery away from it.
   *
   * @throws Refused if an operation with this kind and subject is running or awaits recovery
   */
  public RunningOperation begin(Operation operation) throws IOException {
    String id = operation.id();
    if (!claims(operation.kind()).claim(id, State.RUNNING)) {
      throw unfinished(operation);
    }
    boolean written = false;
    try {
      writeFirst(operation);
      written = true;
    } finally {
      if (!written) {
        claims(operation.kind()).release(id);
      }
    }
    return new RunningOperation(
        this,
        operation,
        () -> {
          // A write whose outcome was unknown to the operation may still take effect.
          loop(operation.kind()).recoverLater(id);
          claims(operation.kind()).release(id);
        });
  }

  private void writeFirst(Operation operation) throws IOException {
    if (find(operation.kind(), operation.subject()).isPresent()) {
      throw unfinished(operation);
    }
    write(operation);
  }

  private static Refused unfinished(Operation operation) {
    return new Refused(
        Message.of(
            "operation.unfinished",
            "an earlier operation {id} has not finished: check its state with 'quorate operations'",
            operation.id()));
  }

  /**
   * Creates or replaces a record. Without {@link #begin}, the recovery can be called at any time
   * and must itself detect, usually by a lock, that the operation is still running. The first
   * attempt follows after the kind's retry interval.
   */
  public void write(Operation operation) throws IOException {
    loop(operation.kind()).postpone(operation.id());
    try {
      claims(operation.kind()).change(operation.id(), () -> files.write(operation));
    } finally {
      loop(operation.kind()).recordAdded(); // a failed write may have taken effect
    }
  }

  /**
   * Has an operation recovered whose state is kept elsewhere, such as in a guest's configuration.
   * Nothing is written, because the next daemon detects it again. If the operation left a record,
   * the recovery gets that one, which names the task.
   */
  public void detected(Operation operation) {
    claims(operation.kind()).change(operation.id(), () -> files.hold(operation));
    loop(operation.kind()).recoverSoon(operation.id());
  }

  /** Declares that the guests' interrupted operations are detected, and their kinds registered. */
  public void completeDetection() {
    detectionComplete = true;
  }

  /** Until then, {@link #pending} may lack operations on guests. */
  public boolean isDetectionComplete() {
    return detectionComplete;
  }

  /**
   * Records, until the result is closed, an operation whose state is kept elsewhere. The record
   * only names the task and keeps the recovery away, so the operation also runs without one: it may
   * be what frees space on a full disk. An earlier record that awaits recovery stays, and so does
   * that of a revoked operation, which could not clean up.
   */
  public TrackedOperation track(Operation operation) {
    String id = operation.id();
    if (!claims(operation.kind()).claim(id, State.RUNNING)) {
      LOG.warn(
          "if the daemon crashes, operation {} will not be recovered: another operation holds"
              + " its journal record",
          id);
      return () -> {};
    }
    boolean written = tryWriteFirst(operation);
    return () -> {
      try {
        if (written && !OperationGuard.isRevoked()) {
          remove(operation.kind(), operation.subject());
        }
      } catch (IOException failure) {
        LOG.warn(
            "cannot remove the journal record of operation {}: {}",
            id,
            ErrorText.describe(failure));
      } finally {
        claims(operation.kind()).release(id);
        loop(operation.kind()).recoverSoon(id);
      }
    };
  }

  private boolean tryWriteFirst(Operation operation) {
    try {
      writeFirst(operation);
      return true;
    } catch (IOException | Refused failure) {
      LOG.warn(
          "if the daemon crashes, operation {} will not be recovered: cannot write its journal"
              + " record: {}",
          operation.id(),
          ErrorText.describe(failure));
      return false;
    }
  }

  /** Removes a record if it exists. */
  public void remove(OperationKind kind, String subject) throws IOException {
    claims(kind).change(kind.id(subject), () -> files.remove(kind, subject));
  }

  public Optional<Operation> find(OperationKind kind, String subject) throws IOException {
    return files.read(kind, subject);
  }

  /** Whether a record of any kind, even an invalid one, may have this {@link Operation#id}. */
  public boolean mayHave(String id) {
    return files.mayHave(id);
  }

  /** The records of a kind, sorted by subject. */
  public List<Operation> list(OperationKind kind) throws IOException {
    return files.list(kind);
  }

  /** For a decision to delete: fails if {@link #list} leaves out an invalid record. */
  public void requireValid(OperationKind kind) throws IOException {
    List<Path> invalid = files.invalid(kind);
    if (!invalid.isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "operation.record-invalid",
              "the journal record '{file}' is invalid, so the volumes of its operation are unknown: add them to their guests with 'qm disk rescan' or 'pct rescan', then delete the file",
              invalid.getFirst()));
    }
  }

  /**
   * Replaces the marker file of 0.1.0 or 0.2.0 by a record. Call it before anything uses the kind;
   * an import that a crash interrupts is then simply repeated.
   */
  public void importMarker(Path marker, Operation operation) {
    claims(operation.kind()).change(operation.id(), () -> files.importMarker(marker, operation));
    loop(operation.kind()).recordAdded();
  }

  /** Writes to the daemon's log and, if the operation's task was interrupted, to its log. */
  public Progress log(Operation operation) {
    return loop(operation.kind()).log(operation);
  }

  /** The records of all registered kinds. */
  public List<PendingOperation> pending() throws IOException {
    List<PendingOperation> pending = new ArrayList<>();
    for (OperationKind kind : kinds()) {
      for (Operation operation : files.list(kind)) {
        pending.add(
            new PendingOperation(
                operation,
                claims(operation.kind()).state(operation.id()),
                loop(operation.kind()).lastError(operation)));
      }
    }
    return pending;
  }

  /** Stops the loops and interrupts the recoveries in progress. The records stay. */
  @Override
  public void close() {
    persistentLoop.close();
    untilRebootLoop.close();
  }
}
