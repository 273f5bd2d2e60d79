package org.quorate.health.datastore;

import java.util.Optional;

/**
 * What a garbage collection has counted.
 *
 * @param time in seconds since 1970
 * @param logical the bytes that all backups restore to
 * @param stored the bytes of the chunk files that remain
 * @param freed the bytes of those that it removed
 */
public record DatastoreUsage(long time, long logical, long stored, long chunks, long freed) {
  /** It includes compression. */
  public Optional<Double> deduplication() {
    return stored == 0 || logical == 0 ? Optional.empty() : Optional.of((double) logical / stored);
  }
}
