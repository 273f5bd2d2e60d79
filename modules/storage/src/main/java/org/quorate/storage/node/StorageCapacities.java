package org.quorate.storage.node;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageUnavailable;
import org.quorate.storage.process.QueryThreads;

/**
 * Polls the usage of storages. Each is queried in its own thread, so a hung storage blocks neither
 * the others nor the caller; it counts as unavailable until it responds.
 */
public final class StorageCapacities {
  /** Local storages respond immediately, network storages within this time. */
  private static final Duration PATIENCE = Duration.ofMillis(500);

  /** A result older than this is refreshed. Less than the 5 s at which it is polled. */
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(4400);

  /**
   * The upper limit of that age for expensive queries, such as Ceph's client, which starts Python.
   */
  private static final long FRESH_MAX_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** Querying a storage takes at most 1/SHARE of the time. */
  private static final long SHARE = 50;

  /** A reason is published to all nodes with every status. */
  private static final int REASON_MAX = 200;

  static final Message SILENT = Message.of("storage.silent", "it is not responding");

  /** Queries a storage. */
  public interface Source {
    public Storage.Space of(StorageDefinition storage) throws IOException;
  }

  /** How long the last result of a slow storage stays valid. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * A query of a storage.
   *
   * @param known its last result, received at {@code heard}
   */
  private record Reading(
      CompletableFuture<Storage.Space> space, long begun, Storage.Space known, long heard) {}

  private final Source source;

  /** When each storage was last available, or first queried; set by the query threads. */
  private final Map<StorageId, Long> seen = new ConcurrentHashMap<>();

  /** The duration of each storage's last query; set by the query threads. */
  private final Map<StorageId, Long> tookNanos = new ConcurrentHashMap<>();

  /** Why each storage's last query found no space; set and removed by the query threads. */
  private final Map<StorageId, Message> failures = new ConcurrentHashMap<>();

  private final Map<StorageId, Reading> readings = new ConcurrentHashMap<>();

  public StorageCapacities(Source source) {
    this.source = source;
  }

  public Storage.Space of(StorageDefinition storage) {
    Reading reading =
        readings.compute(
            storage.id(),
            (id, last) -> {
              boolean asks = last != null && !last.space().isDone();
              boolean fresh = last != null && System.nanoTime() - last.begun() < freshNanos(id);
              return last != null && (asks || fresh) ? last : ask(storage, last);
            });
    try {
      return reading.space().get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException slow) {
      return System.nanoTime() - reading.heard() < VALID_NANOS
          ? reading.known()
          : Storage.Space.NONE;
    } catch (ExecutionException notThere) {
      return Storage.Space.NONE;
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      return Storage.Space.NONE;
    }
  }

  /** Makes the next call query the storage again, unless a query is still running. */
  void expire(StorageId storage) {
    readings.computeIfPresent(storage, (_, last) -> last.space().isDone() ? null : last);
  }

  private long freshNanos(StorageId storage) {
    return Math.clamp(SHARE * tookNanos.getOrDefault(storage, 0L), FRESH_NANOS, FRESH_MAX_NANOS);
  }

  /** How long an unavailable storage has been unavailable. */
  public Duration absence(StorageId storage) {
    long now = System.nanoTime();
    return Duration.ofNanos(now - seen.getOrDefault(storage, now));
  }

  /** Whether an unavailable storage may only be slow to answer its first query. */
  boolean isUndecided(StorageId storage) {
    return !failures.containsKey(storage) && absence(storage).toNanos() < VALID_NANOS;
  }

  /** Why an unavailable storage is unavailable. */
  public Message reason(StorageId storage) {
    return failures.getOrDefault(storage, SILENT).shortened(REASON_MAX);
  }

  private Reading ask(StorageDefinition storage, @Nullable Reading last) {
    seen.putIfAbsent(storage.id(), System.nanoTime());
    CompletableFuture<Storage.Space> space = new CompletableFuture<>();
    QueryThreads.start(
        "space-" + storage.id(),
        () -> {
          long began = System.nanoTime();
          try {
            Storage.Space answer = source.of(storage);
            tookNanos.put(storage.id(), System.nanoTime() - began);
            if (answer.total() > 0) {
              seen.put(storage.id(), System.nanoTime());
              failures.remove(storage.id());
            } else {
              failures.put(
                  storage.id(),
                  Message.of(
                      "storage.pool-not-found", "its pool, volume group or device was not found"));
            }
            space.complete(answer);
          } catch (IOException | RuntimeException failed) {
            failures.put(storage.id(), StorageUnavailable.reason(storage.id(), failed));
            space.completeExceptionally(failed);
          }
        });
    long now = System.nanoTime();
    return last == null || last.space().isCompletedExceptionally()
        ? new Reading(space, now, Storage.Space.NONE, now)
        : new Reading(space, now, last.space().join(), last.begun());
  }
}
