package org.quorate.operations.journal;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.PendingOperation.State;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.schedule.Job;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the recovery of each record that nobody works on, each in its own thread. */
final class RecoveryLoop {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryLoop.class);

  /** Limits the load when a node starts with hundreds of records of one kind. */
  private static final int PARALLEL_PER_KIND = 8;

  /** An attempt that takes longer may hang, and no longer counts towards the limit. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  /** How long the next operation waits for an attempt on its predecessor's record. */
  private static final Duration ATTEMPT_WAIT = Duration.ofSeconds(10);

  private static final Duration ATTEMPT_POLL = Duration.ofMillis(20);

  /** How often the records are checked, while there are any. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /** Without records. The journal reports its own, so this only finds a file from elsewhere. */
  private static final Duration IDLE = Duration.ofMinutes(1);

  private record Registration(OperationKind kind, Recovery recovery) {}

  /** The last attempt to recover a record. */
  private record Attempt(long endNanos, Optional<String> error) {}

  private record Started(OperationKind kind, long startNanos) {}

  private final RecordFiles files;
  private final Claims claims = new Claims();
  private final BiConsumer<Upid, String> taskLogs;
  private final Map<String, Registration> registrations = new ConcurrentSkipListMap<>();

  /** By record ID; an entry is dropped when its record is gone. */
  private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

  /** The attempts in progress, by their threads. */
  private final Map<Thread, Started> threads = new ConcurrentHashMap<>();

  /** Set while a due record waits for the limit, so that the end of an attempt wakes the loop. */
  private volatile boolean backlog;

  /** Set while the loop is certain to run again within a tick. */
  private volatile boolean ticking;

  /** The job that calls {@link #startDue}; null until the journal is started. */
  private volatile @Nullable Job job;

  /** Set once: no further attempt starts. */
  private volatile boolean closed;

  RecoveryLoop(RecordFiles files, BiConsumer<Upid, String> taskLogs) {
    this.files = files;
    this.taskLogs = taskLogs;
  }

  Claims claims() {
    return claims;
  }

  void register(OperationKind kind, Recovery recovery) {
    if (registrations.putIfAbsent(kind.name(), new Registration(kind, recovery)) != null) {
      throw new IllegalArgumentException(
          "operation kind " + kind.name() + " already has a recovery handler");
    }
    wake();
  }

  List<OperationKind> kinds() {
    return registrations.values().stream().map(Registration::kind).toList();
  }

  void schedule(Scheduler scheduler, String name) {
    job = scheduler.paced(name, Duration.ZERO, TICK, this::startDue);
    wake(); // the first run may have ended before a wake-up could reach it
  }

  void recordAdded() {
    if (!ticking) {
      wake();
    }
  }

  /** Delays the first attempt for a record by its kind's retry interval. */
  void postpone(String id) {
    attempts.putIfAbsent(id, new Attempt(System.nanoTime(), Optional.empty()));
  }

  /** Starts the retry interval of a record again. */
  void recoverLater(String id) {
    attempts.put(id, new Attempt(System.nanoTime(), Optional.empty()));
  }

  void recoverSoon(String id) {
    attempts.remove(id);
    wake();
  }

  private void wake() {
    Job scheduled = job;
    if (scheduled != null) {
      scheduled.wake();
    }
  }

  /** Starts the attempts that are due and does not wait for them. */
  private Duration startDue() throws IOException {
    ticking = false;
    Set<String> existing = new HashSet<>();
    IOException unreadable = null;
    backlog = false;
    List<String> names = null; // all kinds of a loop have one directory
    for (Registration registration : registrations.values()) {
      try {
        names = names != null ? names : files.names(registration.kind());
        for (Operation operation : files.list(registration.kind(), names)) {
          existing.add(operation.id());
          if (!closed
              && isDue(operation)
              && admits(operation)
              && claims.claim(operation.id(), State.RECOVERING)) {
            start(operation, registration.recovery());
          }
        }
      } catch (IOException failure) {
        unreadable = failure;
      }
    }
    if (unreadable != null) {
      throw unreadable;
    }
    attempts.keySet().retainAll(existing);
    ticking = !existing.isEmpty();
    return ticking ? TICK : IDLE;
  }

  private boolean isDue(Operation operation) {
    Attempt last = attempts.get(operation.id());
    return last == null
        || System.nanoTime() - last.endNanos() >= operation.kind().retryInterval().toNanos();
  }

  private boolean admits(Operation operation) {
    long now = System.nanoTime();
    long recent =
        threads.values().stream()
            .filter(started -> started.kind().equals(operation.kind()))
            .filter(started -> now - started.startNanos() < SLOW.toNanos())
            .count();
    if (recent < PARALLEL_PER_KIND) {
      return true;
    }
    backlog = true;
    return false;
  }

  private void start(Operation operation, Recovery recovery) {
    Runnable attempt =
        () -> {
          try {
            attempt(operation, recovery);
          } catch (InterruptedException stopped) {
            LOG.debug("the recovery of {} was stopped", operation.id());
          } finally {
            threads.remove(Thread.currentThread());
            if (backlog) {
              wake();
            }
          }
        };
    // A call into a hung storage would occupy the carrier of a virtual thread.
    Thread thread =
        Thread.ofPlatform().daemon().name("recover-" + operation.id()).unstarted(attempt);
    threads.put(thread, new Started(operation.kind(), System.nanoTime()));
    thread.start();
  }

  void recoverNow(OperationKind kind) throws IOException, InterruptedException {
    Registration registration = registrations.get(kind.name());
    if (registration == null) {
      throw new IllegalArgumentException(
          "operation kind " + kind.name() + " has no recovery handler");
    }
    for (Operation operation : files.list(kind)) {
      if (claims.claim(operation.id(), State.RECOVERING)) {
        attempt(operation, registration.recovery());
      }
    }
  }

  void recoverFirst(OperationKind kind, String subject, Recovery recovery)
      throws InterruptedException {
    Operation operation = kind.of(subject);
    long beganNanos = System.nanoTime();
    while (!claims.claim(operation.id(), State.RECOVERING)) {
      if (claims.state(operation.id()) == State.RUNNING
          || System.nanoTime() - beganNanos >= ATTEMPT_WAIT.toNanos()) {
        return;
      }
      Thread.sleep(ATTEMPT_POLL);
    }
    attempt(operation, recovery);
  }

  /** Makes one attempt for a claimed record and releases the claim. */
  private void attempt(Operation listed, Recovery recovery) throws InterruptedException {
    String id = listed.id();
    try {
      // The operation may have advanced or finished between the listing and the claim.
      Optional<Operation> current = files.read(listed.kind(), listed.subject());
      if (current.isEmpty()) {
        return;
      }
      if (recovery.recover(current.get(), log(current.get())) == Outcome.RETRY) {
        attempts.put(id, new Attempt(System.nanoTime(), Optional.empty()));
        return;
      }
      claims.changeIfUnchanged(id, () -> files.remove(listed.kind(), listed.subject()));
      attempts.remove(id);
    } catch (IOException | RuntimeException failure) {
      failed(listed, failure);
    } finally {
      claims.release(id);
    }
  }

  private void failed(Operation operation, Exception failure) {
    Optional<String> error = Optional.of(ErrorText.describe(failure));
    if (!closed && !error.equals(lastError(operation))) {
      log(operation).warn("recovery failed and will be retried: " + error.get());
      if (!(failure instanceof IOException
          || failure instanceof Refused
          || failure instanceof InvalidInput)) {
        LOG.error("unexpected failure in the recovery of {}", operation.id(), failure);
      }
    }
    attempts.put(operation.id(), new Attempt(System.nanoTime(), error));
  }

  Optional<String> lastError(Operation operation) {
    return Optional.ofNullable(attempts.get(operation.id())).flatMap(Attempt::error);
  }

  Progress log(Operation operation) {
    return new Progress() {
      @Override
      public void line(String text) {
        LOG.info("{}: {}", operation.id(), text);
        operation.task().ifPresent(task -> taskLogs.accept(task, text));
      }

      @Override
      public void warn(String text) {
        LOG.warn("{}: {}", operation.id(), text);
        operation.task().ifPresent(task -> taskLogs.accept(task, text));
      }
    };
  }

  void close() {
    closed = true;
    Job scheduled = job;
    if (scheduled != null) {
      scheduled.close();
    }
    threads.keySet().forEach(Thread::interrupt);
  }
}
