package org.quorate.operations.schedule;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.quorate.linux.kernel.ChangeWatch;

/**
 * Runs the periodic jobs of a daemon. Each job has its own thread, so a job that hangs or fails
 * delays no other.
 */
public final class Scheduler implements AutoCloseable {
  /** One run of a job. An exception is logged and recorded, and the job runs again. */
  @FunctionalInterface
  public interface Work {
    void run() throws Exception;
  }

  /** One run of a job that chooses the time of its next run. */
  @FunctionalInterface
  public interface PacedWork {
    /** Returns the delay before the next run. */
    Duration run() throws Exception;
  }

  private final InstantSource clock;
  private final Deferral deferral;

  /** The jobs that have not ended, by name. A job removes itself when it is closed. */
  private final Map<String, Job> jobs = new ConcurrentSkipListMap<>();

  /** Set once; guarded by {@code this}. */
  private boolean closed;

  /**
   * @param clock only for the times in {@link ScheduledJobStatus}; intervals use the monotonic
   *     clock
   */
  public Scheduler(InstantSource clock) {
    this(clock, () -> false);
  }

  /**
   * @param urgentWork whether other work needs the CPUs now, see {@link Job#deferrable}; it must
   *     not block
   */
  public Scheduler(InstantSource clock, BooleanSupplier urgentWork) {
    this(clock, new Deferral(urgentWork, Deferral.MAX));
  }

  Scheduler(InstantSource clock, Deferral deferral) {
    this.clock = clock;
    this.deferral = deferral;
  }

  /**
   * Runs the work now, and again {@code interval} after the end of each run, or up to a tenth later
   * ({@link WakeUps}).
   */
  public Job every(String name, Duration interval, Work work) {
    return after(name, Duration.ZERO, interval, work);
  }

  /** As {@link #every}, with the first run after {@code delay}. */
  public Job after(String name, Duration delay, Duration interval, Work work) {
    return paced(
        name,
        delay,
        interval,
        () -> {
          work.run();
          return interval;
        });
  }

  /**
   * Runs the work after {@code delay}, and again after the delay that each run returns.
   *
   * @param interval the usual delay, which also applies after a failed run
   * @throws IllegalArgumentException if a job has this name already
   */
  public Job paced(String name, Duration delay, Duration interval, PacedWork work) {
    return start(
        name,
        new Job(name, delay, interval, work, clock, deferral, ended -> jobs.remove(name, ended)));
  }

  /** One run of a job that sleeps while nothing changes. */
  @FunctionalInterface
  public interface WatchingWork {
    /** Returns the delay before the next run. */
    Duration run(ChangeWatch watch) throws Exception;
  }

  /** As {@link #paced}, with a watch that wakes the job and ends with it. */
  public Job watching(String name, Duration delay, Duration interval, WatchingWork work) {
    ChangeWatch watch =
        new ChangeWatch(() -> Optional.ofNullable(jobs.get(name)).ifPresent(Job::wake));
    Consumer<Job> onClose =
        ended -> {
          jobs.remove(name, ended);
          watch.close();
        };
    return start(
        name, new Job(name, delay, interval, () -> work.run(watch), clock, deferral, onClose));
  }

  private synchronized Job start(String name, Job job) {
    if (closed) {
      return job;
    }
    if (jobs.putIfAbsent(name, job) != null) {
      throw new IllegalArgumentException("job '" + name + "' is already scheduled");
    }
    job.start();
    return job;
  }

  /** One attempt of a job that ends when it has succeeded. */
  @FunctionalInterface
  public interface Attempt {
    /** Returns the delay before the next attempt; empty on success. */
    Optional<Duration> run() throws Exception;
  }

  /**
   * Makes attempts, the first one now, until one succeeds.
   *
   * @param interval the delay after an attempt that throws an exception
   */
  public void until(String name, Duration interval, Attempt attempt) {
    paced(
        name,
        Duration.ZERO,
        interval,
        () -> {
          Optional<Duration> next = attempt.run();
          if (next.isEmpty()) {
            Optional.ofNullable(jobs.get(name)).ifPresent(Job::close);
          }
          return next.orElse(interval);
        });
  }

  /** The state of all jobs, sorted by name. */
  public List<ScheduledJobStatus> status() {
    return jobs.values().stream().map(Job::status).toList();
  }

  /** Interrupts all jobs and does not wait for them. */
  @Override
  public synchronized void close() {
    closed = true;
    jobs.values().forEach(Job::close);
  }
}
