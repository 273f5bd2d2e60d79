package org.quorate.operations.schedule;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Lets periodic work skip its runs while it has found nothing to do and its inputs stay the same.
 * Thread-safe.
 */
public final class UnchangedInputs {
  /** Work that is due every 5 seconds still runs each minute, for what depends on time alone. */
  public static final Duration LIFETIME = Duration.ofSeconds(55);

  /** For advisory work whose result does not change within minutes unless its inputs do. */
  public static final Duration LONG_LIFETIME = Duration.ofMinutes(10);

  /** The kernel may serve a file's old attributes for this long after its change was reported. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /** One run of the work. */
  @FunctionalInterface
  public interface Run<E extends Exception> {
    /** Returns whether it is idle: another run with the same inputs would do nothing. */
    boolean run() throws IOException, E;
  }

  private final LongSupplier nanos;
  private final Duration lifetime;

  /** Replaced by each observation. */
  private Optional<?> inputs = Optional.empty();

  /** When the inputs were last unknown, or differed from those before. */
  private long changedNs;

  /** When the last {@link #run} began; empty unless it was idle. */
  private volatile OptionalLong idleNs = OptionalLong.empty();

  public UnchangedInputs(LongSupplier nanos) {
    this(nanos, LIFETIME);
  }

  /**
   * @param lifetime the longest time for which runs are skipped
   */
  public UnchangedInputs(LongSupplier nanos, Duration lifetime) {
    this.lifetime = lifetime;
    this.nanos = nanos;
  }

  /**
   * Observes the inputs, and returns whether a run can be skipped.
   *
   * @param current immutable; empty if they are unknown
   * @param idleRunNs when the last run began; empty unless it was idle
   */
  public synchronized boolean skips(Optional<?> current, OptionalLong idleRunNs) {
    long nowNs = nanos.getAsLong();
    if (current.isEmpty() || idleRunNs.isEmpty() || !current.equals(inputs)) {
      inputs = current;
      changedNs = nowNs;
      return false;
    }
    inputs = current;
    return idleRunNs.getAsLong() - changedNs >= SETTLING.toNanos()
        && nowNs - idleRunNs.getAsLong() < lifetime.toNanos();
  }

  /** Runs the work unless it {@linkplain #skips can be skipped}. From one thread at a time. */
  public <E extends Exception> void run(Optional<?> current, Run<E> work) throws IOException, E {
    if (!skips(current, idleNs)) {
      long beganNs = nanos.getAsLong();
      idleNs = OptionalLong.empty();
      if (work.run()) {
        idleNs = OptionalLong.of(beganNs);
      }
    }
  }
}
