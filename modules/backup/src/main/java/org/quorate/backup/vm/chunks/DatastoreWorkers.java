package org.quorate.backup.vm.chunks;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.StallGuard;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads through which one backup uses its datastore. They hash and compress in parallel, and
 * a hung file system blocks only them: the task can still be stopped, and release the guest.
 */
public final class DatastoreWorkers implements Closeable {
  private static final Logger log = LoggerFactory.getLogger(DatastoreWorkers.class);

  /** More than the cores, because each waits for its flush; each takes up to 16 MiB. */
  static final int THREADS = Math.min(8, Runtime.getRuntime().availableProcessors() + 4);

  /** Longer than the failover of a file server. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

  /** After that, the cleanup continues in the background. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final StorageId storage;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          THREADS, Thread.ofPlatform().daemon().name("backup-worker").factory());

  /** The buffers that are not in use. */
  private final Queue<ByteBuffer> buffers = new ConcurrentLinkedQueue<>();

  @SuppressWarnings("MustBeClosedChecker") // close() frees the arena
  private final Arena memory = Arena.ofShared();

  /** Cleanups that wait for the threads to end. */
  private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();

  /** The submitted work that has not ended; guarded by this object. */
  private int pending;

  /** The first failure of submitted work; guarded by this object. */
  private @Nullable Throwable failure;

  public DatastoreWorkers(StorageId storage) {
    this.storage = storage;
  }

  /** Room for a chunk, with undefined content. */
  ByteBuffer buffer() {
    return Objects.requireNonNullElseGet(
        buffers.poll(), () -> memory.allocate(ChunkIndex.CHUNK_BYTES).asByteBuffer());
  }

  void recycle(ByteBuffer buffer) {
    buffers.add(buffer);
  }

  /** Runs one step, and throws what it throws. */
  <T> T call(Uninterruptible.Work<T> work) throws IOException, InterruptedException {
    FutureTask<T> task = new FutureTask<>(work::run);
    submit(task::run);
    awaitBacklog(0);
    return Uninterruptible.resultOf(task);
  }

  /** For a backup that makes one access at a time. */
  public StallGuard guard() {
    return new StallGuard() {
      @Override
      public <T> T call(Access<T> access) throws IOException {
        try {
          return DatastoreWorkers.this.call(access::run);
        } catch (InterruptedException stopped) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("interrupted");
        }
      }

      @Override
      public void release(Runnable cleanup) {
        if (isIdle()) {
          cleanup.run();
        } else {
          deferred.add(cleanup);
        }
      }
    };
  }

  private synchronized boolean isIdle() {
    return pending == 0;
  }

  /** A failure is thrown by the next wait. */
  synchronized void submit(Uninterruptible.Action work) {
    pending++;
    threads.execute(() -> {
      try {
        work.run();
        ended(null);
      } catch (IOException | InterruptedException | RuntimeException | LinkageError failed) {
        ended(failed);
      }
    });
  }

  private synchronized void ended(@Nullable Throwable failed) {
    pending--;
    failure = failure == null ? failed : failure;
    notifyAll();
  }

  /** Waits until at most this much work is pending. */
  void awaitBacklog(int most) throws IOException, InterruptedException {
    if (!reachesBacklog(most, STALL_TIMEOUT)) {
      throw new IOException(
          "datastore '%s' has not responded for %d minutes: check its file system"
              .formatted(storage, STALL_TIMEOUT.toMinutes()));
    }
  }

  /** As {@link #awaitBacklog}; false if the time passes first. */
  synchronized boolean reachesBacklog(int most, Duration timeout)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    while (failure == null && pending > most && !deadline.hasPassed()) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
    }
    if (failure instanceof ExplainedIOException explained) {
      throw explained;
    }
    if (failure != null) {
      throw new IOException(
          "cannot write to datastore '%s': %s. Check that it is mounted and has free space"
              .formatted(storage, ErrorText.describe(failure)),
          failure);
    }
    return pending <= most;
  }

  /** Begins a backup, which {@link #close} ends. */
  public BackupWriter begin(Datastore store) throws IOException {
    BackupWriter begun = store.begin();
    deferred.add(() -> {
      try {
        begun.close();
      } catch (IOException left) {
        log.warn(
            "cannot remove the temporary files of a backup in datastore '{}': {}",
            storage,
            ErrorText.describe(left));
      }
    });
    return begun;
  }

  /** Stops the threads, and cleans up when the last one has ended. */
  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    Thread closing =
        Thread.ofPlatform()
            .daemon()
            .name("backup-cleanup")
            .start(() -> {
              threads.close();
              memory.close();
              deferred.forEach(Runnable::run);
            });
    Uninterruptible.run(() -> closing.join(CLOSE_TIMEOUT.toMillis()));
  }
}
