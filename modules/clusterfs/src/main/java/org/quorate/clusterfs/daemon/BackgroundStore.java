package org.quorate.clusterfs.daemon;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Writes one transaction at a time on its own thread, so that the engine goes on while the disk is
 * slow. For use within the engine's passes.
 */
final class BackgroundStore implements AutoCloseable {
  /** A transaction, and whatever must be on disk before it. */
  @FunctionalInterface
  interface Write {
    void run() throws IOException;
  }

  private final Runnable ended;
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
  BackgroundStore(Runnable ended) {
    this.ended = ended;
    thread.prestartCoreThread(); // in time to get the engine's priority
  }

  void begin(Write changes) {
    Transaction next = new Transaction(changes);
    current = next;
    thread.execute(
        () -> {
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
