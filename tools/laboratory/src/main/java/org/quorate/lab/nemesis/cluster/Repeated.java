package org.quorate.lab.nemesis.cluster;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs an action on a thread of its own, with a pause after each run, until it is closed. */
final class Repeated implements AutoCloseable {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> runs;

  Repeated(Duration pause, Runnable action) {
    runs = thread.scheduleWithFixedDelay(action, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Throws if the action has failed, and so is no longer repeated. */
  void check() {
    if (runs.state() == Future.State.FAILED) {
      throw new IllegalStateException("a thread of the nemesis failed", runs.exceptionNow());
    }
  }

  /** Waits for the current run. */
  @Override
  public void close() {
    thread.close();
    check();
  }
}
