package org.quorate.api.overview;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One look at something for all who ask at the same time. Who asks while a look is under way shares
 * the next one, so that nobody is told what was before he asked.
 */
final class CoalescedRead<T> {
  private final Supplier<T> look;

  /** Held by who looks. */
  private final ReentrantLock looking = new ReentrantLock();

  /** The look that has not begun; empty when nobody waits for one. */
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
