package org.quorate.storage.process;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Queries that may block without end, such as a stat(2) on a dead NFS mount. Each runs in a thread
 * of its own, and the caller waits only until its deadline. No query is started for a group while
 * an earlier one of that group is overdue, so polling a hung storage does not pile up threads.
 *
 * @param <K> identifies a query; equal keys share one answer
 * @param <V> the answer
 */
public final class BoundedQueries<K, V> {
  /** An answer is reused for this many times its cost, which bounds the load that polling makes. */
  private static final int REUSE_FACTOR = 10;

  /** Answers that cost less are never reused: they are as cheap as the cache. */
  private static final Duration CHEAP = Duration.ofMillis(100);

  /** Longer than the interval of any poller, so that a late answer is still collected. */
  private static final Duration REUSE_MAX = Duration.ofSeconds(15);

  private record Answer<V>(V value, long validUntilNanos) {}

  private record Query<V>(Object group, long begunNanos, CompletableFuture<Answer<V>> answer) {}

  /** Queries that run, and answers that are still valid; guarded by this object. */
  private final Map<K, Query<V>> queries = new HashMap<>();

  /** A query that was started or joined. */
  public interface Pending<V> {
    /** Waits for the answer; empty when the time is up. */
    Optional<V> get() throws InterruptedException;
  }

  /**
   * Starts the query unless it runs already or has a valid answer.
   *
   * @param group what hangs as a whole, such as a storage
   * @param limit counted from the start of the query, also for those who join it later
   */
  public synchronized Pending<V> start(Object group, K key, Duration limit, Supplier<V> work) {
    long now = System.nanoTime();
    queries.values().removeIf(query -> isStale(query, now));
    Query<V> query = queries.get(key);
    if (query == null) {
      if (queries.values().stream().anyMatch(other -> isOverdue(other, group, limit, now))) {
        return Optional::empty;
      }
      query = run(group, work, now);
      queries.put(key, query);
    }
    Query<V> joined = query;
    return () -> await(joined, limit);
  }

  private boolean isStale(Query<V> query, long now) {
    return query.answer().isCompletedExceptionally()
        || (query.answer().isDone() && now - query.answer().join().validUntilNanos() >= 0);
  }

  private boolean isOverdue(Query<V> query, Object group, Duration limit, long now) {
    return query.group().equals(group)
        && !query.answer().isDone()
        && now - query.begunNanos() >= limit.toNanos();
  }

  private Query<V> run(Object group, Supplier<V> work, long begun) {
    // A platform thread: a blocked file system call would pin the carrier of a virtual one.
    return new Query<>(
        group,
        begun,
        CompletableFuture.supplyAsync(
            () -> {
              V value = work.get();
              long ended = System.nanoTime();
              long cost = ended - begun;
              long reuse = Math.min(REUSE_FACTOR * cost, REUSE_MAX.toNanos());
              return new Answer<>(value, ended + (cost < CHEAP.toNanos() ? 0 : reuse));
            },
            task -> Thread.ofPlatform().daemon().name("query-" + group).start(task)));
  }

  private Optional<V> await(Query<V> query, Duration limit) throws InterruptedException {
    long left = query.begunNanos() + limit.toNanos() - System.nanoTime();
    try {
      return Optional.of(query.answer().get(left, TimeUnit.NANOSECONDS).value());
    } catch (TimeoutException late) {
      return Optional.empty();
    } catch (ExecutionException defect) {
      throw new IllegalStateException("the query of '" + query.group() + "' failed", defect);
    }
  }

  /** Drops the answers, for a caller that must not act on an earlier one. */
  public synchronized void forget(K key) {
    Query<V> query = queries.get(key);
    if (query != null && query.answer().isDone()) {
      queries.remove(key);
    }
  }
}
