package org.quorate.operations.schedule;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A job of the {@link Scheduler}. Its runs never overlap. */
public final class Job implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Job.class);

  private final String name;
  private final Duration interval;
  private final Scheduler.PacedWork work;
  private final InstantSource clock;
  private final Deferral deferral;
  private final Consumer<Job> onClose;
  private final Thread thread;

  /** Has a permit while a wake-up is pending; drained before each run. */
  private final Semaphore wakeUps = new Semaphore(0);

  /** Replaced by the job's thread before and after each run. */
  private volatile ScheduledJobStatus status;

  /** Set once: no further run starts. */
  private volatile boolean closed;

  /** Set once, by {@link #deferrable}. */
  private volatile boolean deferrable;

  Job(
      String name,
      Duration delay,
      Duration interval,
      Scheduler.PacedWork work,
      InstantSource clock,
      Deferral deferral,
      Consumer<Job> onClose) {
    this.name = name;
    this.interval = interval;
    this.work = work;
    this.clock = clock;
    this.deferral = deferral;
    this.onClose = onClose;
    this.status =
        new ScheduledJobStatus(
            name, interval, Optional.empty(), Optional.empty(), Optional.empty());
    // A call into a hung file system would occupy the carrier of a virtual thread.
    this.thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> loop(delay));
  }

  void start() {
    thread.start();
  }

  /**
   * Makes each further run wait while the scheduler has urgent work, for at most {@link
   * Deferral#MAX}. For jobs whose results may be that late.
   */
  public void deferrable() {
    deferrable = true;
  }

  /** Runs the job now. Any number of wake-ups during a run cause one more run. */
  public void wake() {
    if (wakeUps.availablePermits() == 0) {
      wakeUps.release();
    }
  }

  public ScheduledJobStatus status() {
    return status;
  }

  private void loop(Duration firstDelay) {
    try {
      Duration delay = firstDelay;
      while (!closed) {
        var orTimeout = wakeUps.tryAcquire(delay.toNanos(), TimeUnit.NANOSECONDS);
        if (deferrable) {
          deferral.await();
        }
        wakeUps.drainPermits();
        delay = runOnce();
        if (delay.equals(interval)) {
          delay = WakeUps.aligned(delay, System.currentTimeMillis());
        }
      }
    } catch (InterruptedException stopped) {
      LOG.debug("job {} was stopped", name);
    } finally {
      onClose.accept(this);
    }
  }

  private Duration runOnce() throws InterruptedException {
    ScheduledJobStatus before = status;
    status =
        new ScheduledJobStatus(
            name, interval, Optional.of(clock.instant()), before.lastRun(), before.lastError());
    Duration next = interval;
    Optional<String> error = Optional.empty();
    try {
      next = work.run();
    } catch (InterruptedException stopped) {
      throw stopped;
    } catch (Exception | Error failure) {
      error = Optional.of(ErrorText.describe(failure));
      if (!closed && !error.equals(before.lastError())) {
        log(failure);
      }
    }
    status =
        new ScheduledJobStatus(
            name, interval, Optional.empty(), Optional.of(clock.instant()), error);
    return next;
  }

  /** Only an unexpected failure needs a stack trace. */
  private void log(Throwable failure) {
    if (failure instanceof IOException
        || failure instanceof Refused
        || failure instanceof InvalidInput) {
      LOG.warn("job {} failed and will run again: {}", name, ErrorText.describe(failure));
    } else {
      LOG.error("job {} failed and will run again", name, failure);
    }
  }

  /** Ends the job. A run in progress is interrupted, unless it is the caller. */
  @Override
  public void close() {
    closed = true;
    onClose.accept(this);
    if (!Thread.currentThread().equals(thread)) {
      thread.interrupt();
    }
  }
}
