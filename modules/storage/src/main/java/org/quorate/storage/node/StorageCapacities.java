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
import org.quorate.model.StorageId;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;

/**
 * How full storages are. Each is asked by a thread of its own, so that one that hangs holds up
 * neither the others nor who asks: it counts as not there until it answers.
 */
public final class StorageCapacities {
  /** Local storages answer at once, a network's within this. */
  private static final Duration PATIENCE = Duration.ofMillis(500);

  /** What was heard so long ago is asked again. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The same where asking is dear, as Ceph's client is, which starts a Python. */
  private static final long FRESH_MAX_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** Of this many parts of the time, asking takes one at most. */
  private static final long SHARE = 50;

  /** Asks a storage. */
  public interface Source {
    public Storage.Space of(StorageDefinition storage) throws IOException;
  }

  /** A storage that answers slowly is as full as it was so long. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * A question to a storage.
   *
   * @param known what it answered last, {@code heard} then
   */
  private record Reading(
      CompletableFuture<Storage.Space> space, long begun, Storage.Space known, long heard) {}

  private final Source source;

  /** When each storage was last there, or first asked; set by the threads that ask. */
  private final Map<StorageId, Long> seen = new ConcurrentHashMap<>();

  /** How long each storage's last answer took; set by the threads that ask. */
  private final Map<StorageId, Long> tookNanos = new ConcurrentHashMap<>();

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

  private long freshNanos(StorageId storage) {
    return Math.clamp(SHARE * tookNanos.getOrDefault(storage, 0L), FRESH_NANOS, FRESH_MAX_NANOS);
  }

  /** For how long a storage that is not there has been away. */
  public Duration absence(StorageId storage) {
    long now = System.nanoTime();
    return Duration.ofNanos(now - seen.getOrDefault(storage, now));
  }

  private Reading ask(StorageDefinition storage, @Nullable Reading last) {
    seen.putIfAbsent(storage.id(), System.nanoTime());
    CompletableFuture<Storage.Space> space = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("space-" + storage.id())
        .start(
            () -> {
              long began = System.nanoTime();
              try {
                Storage.Space answer = source.of(storage);
                tookNanos.put(storage.id(), System.nanoTime() - began);
                if (answer.total() > 0) {
                  seen.put(storage.id(), System.nanoTime());
                }
                space.complete(answer);
              } catch (IOException | RuntimeException failed) {
                space.completeExceptionally(failed);
              }
            });
    long now = System.nanoTime();
    return last == null || last.space().isCompletedExceptionally()
        ? new Reading(space, now, Storage.Space.NONE, now)
        : new Reading(space, now, last.space().join(), last.begun());
  }
}
