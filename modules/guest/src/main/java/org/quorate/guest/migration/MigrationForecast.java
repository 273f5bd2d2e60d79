package org.quorate.guest.migration;

import java.util.OptionalLong;

/**
 * What is known of a migration before it begins.
 *
 * @param memoryBytes what has to be sent at least once, if none of it is empty
 * @param dirtiedBytes how much of it the guest changes in a second
 */
public record MigrationForecast(long memoryBytes, long dirtiedBytes) {
  /**
   * How many seconds it takes at most with so many bytes a second.
   *
   * @return empty when the guest changes its memory faster than that: it has to be slowed down
   */
  public OptionalLong seconds(long bytesPerSecond) {
    long nearer = bytesPerSecond - dirtiedBytes;
    return nearer <= 0
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(1, (memoryBytes + nearer - 1) / nearer));
  }
}
