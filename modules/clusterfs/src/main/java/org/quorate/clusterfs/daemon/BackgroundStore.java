package org.quorate.clusterfs.daemon;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.PendingRows;
import org.quorate.clusterfs.RowChange;

/**
 * Collects what is to be stored, and writes one transaction at a time on its own thread, so that
 * the engine goes on while the disk is slow. For use within the engine's passes.
 */
final class BackgroundStore implements AutoCloseable {
  /** A transaction, and whatever must be on disk before it. */
  @FunctionalInterface
  interface Write {
    void run() throws IOException;
  }

  /**
   * Bounds the memory for a disk that hangs for days. With more unstored rows the engine waits for
   * the disk, and the other members exclude it.
   */
  private static final int UNSTORED_MAX = 500_000;

  /** The same bound for the writes of syncs, each of which has up to three. */
  private static final int BEFORE_ROWS_MAX = 30;

  private final Store store;
  private final Runnable ended;
  private final PendingRows unstored = new PendingRows();

  /** What must be written before those rows, in order; taken together with them. */
  private final List<Write> beforeRows = new ArrayList<>();

  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("engine-store").factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  /** From {@link #begin} until {@link #finish}. */
  private @Nullable Transaction current;

  /**
   * @param ended called on the writing thread after each transaction
   */
  BackgroundStore(Store store, Runnable ended) {
    this.store = store;
    this.ended = ended;
    thread.prestartCoreThread(); // in time to get the engine's priority
  }

  PendingRows unstored() {
    return unstored;
  }

  /** Adds a write that precedes the rows of the next transaction. */
  void beforeRows(Write write) {
    beforeRows.add(write);
  }

  /** Adds a write that follows the rows so far, and precedes later ones. */
  void betweenRows(Write write) {
    if (unstored.wanted()) {
      List<RowChange> rows = unstored.take();
      beforeRows.add(() -> store.apply(rows));
    }
    beforeRows.add(write);
  }

  boolean isFull() {
    return unstored.size() > UNSTORED_MAX || beforeRows.size() > BEFORE_ROWS_MAX;
  }

  /** Stores everything in the calling thread; no transaction may be in progress. */
  void storeNow() throws IOException {
    take().run();
  }

  /**
   * Stores the remaining rows at a clean shutdown. This node has acknowledged none of them, so
   * losing them is harmless. A sync is left to the next start, which can make its backups.
   */
  void storeRest() throws IOException {
    if (finish().isEmpty() && beforeRows.isEmpty() && unstored.size() > 0) {
      storeNow();
    }
  }

  private Write take() {
    List<Write> before = List.copyOf(beforeRows);
    beforeRows.clear();
    List<RowChange> rows = unstored.take();
    return () -> {
      for (Write write : before) {
        write.run();
      }
      store.apply(rows);
    };
  }

  /** Begins a transaction with everything collected so far. */
  void begin() {
    Transaction next = new Transaction(take());
    current = next;
    thread.execute(() -> {
      next.write();
      ended.run();
    });
  }

  /** Whether a transaction has begun, and its result has not been taken. */
  boolean isBusy() {
    return current != null;
  }

  /** Whether {@link #finish} has a result without waiting. */
  boolean hasEnded() {
    return current != null && current.failure.isDone();
  }

  /** Waits for the transaction, if there is one, and returns its failure. */
  Optional<IOException> finish() {
    Transaction last = current;
    current = null;
    if (last == null) {
      return Optional.empty();
    }
    last.write(); // the caller may be the writing thread itself
    return last.failure.join();
  }

  @Override
  public void close() {
    thread.shutdown();
  }

  private final class Transaction {
    final CompletableFuture<Optional<IOException>> failure = new CompletableFuture<>();
    private final Write changes;
    private final AtomicBoolean taken = new AtomicBoolean();

    Transaction(Write changes) {
      this.changes = changes;
    }

    /** Does nothing if another thread came first. */
    void write() {
      if (!taken.compareAndSet(false, true)) {
        return;
      }
      try {
        changes.run();
        failure.complete(Optional.empty());
      } catch (IOException failed) {
        failure.complete(Optional.of(failed));
      } catch (RuntimeException | Error bug) {
        failure.completeExceptionally(bug);
      }
    }
  }
}
