package org.quorate.lab.process;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.quorate.lab.report.LabFailure;

/**
 * A wait with a timeout.
 *
 * @param subject what is awaited, worded to follow "waited for"
 * @param lookAt what to inspect after a timeout
 * @param limit the timeout
 */
public record Waiting(String subject, String lookAt, Duration limit) {
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The end of a long wait may be noticed late by this fraction of its duration. */
  private static final int LATE_PART = 10;

  /** The longest pause, as a multiple of the duration of one poll. */
  private static final int RESTS_MAX = 6;

  /** Returns when {@code condition} holds; a {@link LabFailure} when the limit has passed. */
  public void until(BooleanSupplier condition) {
    var unused =
        forValue(() -> condition.getAsBoolean() ? Optional.of(Boolean.TRUE) : Optional.empty());
  }

  /** Returns the first available value; throws a {@link LabFailure} at the timeout. */
  public <T> T forValue(Supplier<Optional<T>> source) {
    long began = System.nanoTime();
    long deadline = began + limit.toNanos();
    while (true) {
      long asked = System.nanoTime();
      Optional<T> value = source.get();
      if (value.isPresent()) {
        return value.get();
      }
      if (System.nanoTime() > deadline) {
        throw new LabFailure(
            "Timed out after %d s waiting for %s; see %s."
                .formatted(limit.toSeconds(), subject, lookAt));
      }
      // Commands in a node compete with the nodes for resources, so long waits poll less often.
      long took = System.nanoTime() - asked;
      long rest = Math.clamp((asked - began) / LATE_PART, took, took * RESTS_MAX);
      pause(max(PAUSE, Duration.ofNanos(rest)));
    }
  }

  private static Duration max(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /** Sleeps for {@code duration}. */
  public static void pause(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new LabFailure("Interrupted.", interrupted);
    }
  }
}
