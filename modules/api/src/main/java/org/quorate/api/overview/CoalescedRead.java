package org.quorate.api.overview;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one read among concurrent callers. A caller that arrives during a read shares the next
 * one, so that no result is older than its request.
 */
final class CoalescedRead<T> {
  private final Supplier<T> look;

  /** Held by the thread that reads. */
  private final ReentrantLock looking = new ReentrantLock();

  /** The next read, not yet started; empty if no caller waits for one. */
  private final AtomicReference<@Nullable CompletableFuture<T>> next = new AtomicReference<>();

  CoalescedRead(Supplier<T> look) {
    this.look = look;
  }

  T get() {
    CompletableFuture<T> mine = new CompletableFuture<>();
    CompletableFuture<T> shared = next.compareAndExchange(null, mine);
    if (shared != null) {
      return shared.join();
    }
    looking.lock();
    try {
      next.set(null);
      mine.complete(look.get());
    } catch (RuntimeException failed) {
      mine.completeExceptionally(failed);
    } finally {
      looking.unlock();
    }
    return mine.join();
  }
}
