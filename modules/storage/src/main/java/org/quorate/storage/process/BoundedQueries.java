package org.quorate.storage.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Queries that may block without end, such as a stat(2) on a dead NFS mount. Each runs in a thread
 * of its own, and the caller waits only until its deadline. No query is started for a group while
 * an earlier one of that group is overdue, so polling a hung storage does not pile up threads. A
 * call may stay blocked after its storage is back, as on a mount that was detached, so overdue
 * queries are abandoned at growing intervals, and one new query tries the group again.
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

  /** The delay before the first retry of a hung group; longer than the limit of any caller. */
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The interval grows with each abandoned query up to this many times {@link #RETRY}. */
  private static final int RETRY_FACTOR_MAX = 20;

  /** The most threads that a group may leave blocked: more than three days of retries. */
  private static final int ABANDONED_MAX = 512;

  private record Answer<V>(V value, long validUntilNanos) {}

  private record Query<V>(Object group, long begunNanos, CompletableFuture<Answer<V>> answer) {}

  /** Queries that run, and answers that are still valid; guarded by this object. */
  private final Map<K, Query<V>> queries = new HashMap<>();

  /** Queries that nobody waits for any more, until they return; guarded by this object. */
  private final List<Query<V>> abandoned = new ArrayList<>();

  /** Groups that have not answered since a query was abandoned; guarded by this object. */
  private final Set<Object> silent = new HashSet<>();

  private final Duration retry;
  private final int abandonedMax;

  public BoundedQueries() {
    this(ABANDONED_MAX);
  }

  /**
   * @param abandonedMax for each group; the query after those is kept until it returns
   */
  public BoundedQueries(int abandonedMax) {
    this(RETRY, abandonedMax);
  }

  BoundedQueries(Duration retry, int abandonedMax) {
    this.retry = retry;
    this.abandonedMax = abandonedMax;
  }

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
    abandoned.removeIf(query -> query.answer().isDone());
    silent.removeIf(hung -> abandoned.stream().noneMatch(query -> query.group().equals(hung)));
    queries.values().removeIf(query -> isStale(query, now));
    abandonIfDue(group, now);
    Query<V> query = queries.get(key);
    if (query == null) {
      Duration patience = silent.contains(group) ? Duration.ZERO : limit;
      if (queries.values().stream().anyMatch(other -> isOverdue(other, group, patience, now))) {
        return Optional::empty;
      }
      query = run(group, work, now);
      queries.put(key, query);
    }
    Query<V> joined = query;
    return () -> await(joined, limit);
  }

  private void abandonIfDue(Object group, long now) {
    long blocked = abandoned.stream().filter(query -> query.group().equals(group)).count();
    Duration interval = retry.multipliedBy(Math.min(blocked + 1, RETRY_FACTOR_MAX));
    List<Query<V>> due =
        queries.values().stream().filter(query -> isOverdue(query, group, interval, now)).toList();
    if (!due.isEmpty() && blocked < abandonedMax) {
      queries.values().removeAll(due);
      abandoned.addAll(due);
      silent.add(group);
    }
  }

  private synchronized void answered(Object group) {
    silent.remove(group);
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
              answered(group);
              long ended = System.nanoTime();
              long cost = ended - begun;
              long reuse = Math.min(REUSE_FACTOR * cost, REUSE_MAX.toNanos());
              return new Answer<>(value, ended + (cost < CHEAP.toNanos() ? 0 : reuse));
            },
            task -> QueryThreads.start("query-" + group, task)));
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
