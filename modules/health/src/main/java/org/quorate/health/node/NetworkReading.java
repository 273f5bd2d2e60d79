package org.quorate.health.node;

import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Repeats a reading of the host's interfaces only after a change: each guest adds one to list. */
final class NetworkReading<T> implements Callable<T> {
  private final BooleanSupplier changed;
  private final Callable<?> settings;
  private final Callable<T> read;

  /** The last result; null after a failure. */
  private @Nullable T value;

  private @Nullable Object lastSettings;

  /**
   * @param changed whether an interface or an address may have changed since the last call
   * @param settings what else the reading depends on
   */
  NetworkReading(BooleanSupplier changed, Callable<?> settings, Callable<T> read) {
    this.changed = changed;
    this.settings = settings;
    this.read = read;
  }

  @Override
  public synchronized T call() throws Exception {
    Object current = settings.call();
    if (changed.getAsBoolean() || value == null || !current.equals(lastSettings)) {
      value = null;
      lastSettings = current;
      value = read.call();
    }
    return value;
  }
}
