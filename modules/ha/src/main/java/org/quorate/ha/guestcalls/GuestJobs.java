package org.quorate.ha.guestcalls;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.ha.lrm.FinishedJob;
import org.quorate.ha.lrm.LrmJob;
import org.quorate.ha.status.RecoveryProof;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.ServiceId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the LRM's jobs outside its rounds, each on its own thread; the next round collects the
 * results. The state machine limits their concurrency ({@code max_workers}). Jobs are recorded from
 * their start until their result is published, so a restarted daemon waits for them instead of
 * starting them twice.
 */
public final class GuestJobs {
  private static final Logger LOG = LoggerFactory.getLogger(GuestJobs.class);

  /** An unresponsive guest rarely shuts down cleanly either. */
  private static final int UNHEALTHY_STOP_SECONDS = 20;

  private final Guests guests;
  private final BooleanSupplier mayStart;
  private final Runnable wake;
  private final JobRecord record;

  /** Jobs that currently have a thread. */
  private final Set<LrmJob> running = new HashSet<>();

  /** Finished jobs that no round has collected yet. */
  private final List<FinishedJob> finished = new ArrayList<>();

  /** Started jobs whose result is not published yet. */
  private final Map<LrmJob, Optional<Boolean>> open = new LinkedHashMap<>();

  /**
   * @param mayStart whether this node's lease is fresh enough; checked immediately before a start
   * @param wake called when a job has finished
   * @param record survives this process but not a reboot: {@code /run/quorate/ha-jobs}
   */
  public GuestJobs(Guests guests, BooleanSupplier mayStart, Runnable wake, Path record) {
    this.guests = guests;
    this.mayStart = mayStart;
    this.wake = wake;
    this.record = new JobRecord(record);
  }

  /**
   * Starts the job's guest, unless the start is certain to fail. A failure does not count if an
   * obstacle appears during the start.
   *
   * @param proof see {@link Guests#start(ServiceId, RecoveryProof)}
   * @param blocked checks now whether something keeps a guest from starting here
   */
  public void start(LrmJob job, Optional<RecoveryProof> proof, Predicate<ServiceId> blocked) {
    ServiceId sid = job.service();
    launch(
        job,
        () -> {
          if (blocked.test(sid) || !mayStart.getAsBoolean()) {
            return FinishedJob.deferred(job);
          }
          boolean ok = proof.isPresent() ? guests.start(sid, proof.get()) : guests.start(sid);
          return !ok && blocked.test(sid) ? FinishedJob.deferred(job) : new FinishedJob(job, ok);
        });
  }

  public void stop(LrmJob job) {
    begin(job, () -> guests.stop(job.service(), job.timeoutSeconds()));
  }

  /** Stops a running but unhealthy guest; this is not the job's target state. */
  public void stopUnhealthy(LrmJob job) {
    begin(
        job,
        () -> {
          var unused = guests.stop(job.service(), UNHEALTHY_STOP_SECONDS);
          return false;
        });
  }

  public void move(LrmJob job, boolean live) {
    begin(job, () -> job.target() != null && guests.move(job.service(), job.target(), live));
  }

  /**
   * Resumes the jobs of an earlier daemon. Call once, before anything else.
   *
   * @return the jobs whose results will be reported
   */
  public Map<ServiceId, LrmJob> takeOver() {
    Map<ServiceId, LrmJob> left = new TreeMap<>();
    record
        .read()
        .forEach((job, ok) -> {
          if (job.uid() != null) {
            left.put(job.service(), job);
            takeOver(job, ok);
          }
        });
    return left;
  }

  private void takeOver(LrmJob job, Optional<Boolean> ok) {
    LOG.info("{} of {}: resumed after a daemon restart", job.command().text(), job.service());
    if (ok.isPresent()) {
      synchronized (this) {
        open.put(job, ok);
        finished.add(new FinishedJob(job, ok.get()));
      }
      return;
    }
    switch (job.command()) {
      case STARTED ->
          begin(
              job,
              () ->
                  (guests.startUnderWay(job.service()) || mayStart.getAsBoolean())
                      && guests.start(job.service()));
      case REQUEST_STOP, STOPPED -> stop(job);
      case MIGRATE -> move(job, true);
      case RELOCATE, REQUEST_START_BALANCE -> move(job, false);
      case REQUEST_START, FENCE, RECOVERY, FREEZE, ERROR -> begin(job, () -> false);
    }
  }

  /** Whether the service has a job whose end will wake the LRM. */
  public synchronized boolean isRunning(ServiceId sid) {
    return running.stream().anyMatch(job -> job.service().equals(sid));
  }

  /** The jobs that finished since the last call. */
  public synchronized List<FinishedJob> takeFinished() {
    List<FinishedJob> taken = List.copyOf(finished);
    finished.clear();
    return taken;
  }

  /** Called once the master can read the results of these jobs. */
  public synchronized void told(List<FinishedJob> ends) {
    boolean fewer = false;
    for (FinishedJob end : ends) {
      fewer |= open.remove(end.job()) != null;
    }
    if (fewer) {
      record.write(open);
    }
  }

  /**
   * Returns whether a job that may start a guest on this node is still running, and asks
   * quorate-api to cancel it. False while the lease is too old for starts means that no guest can
   * come up any more.
   *
   * @param held guests whose jobs do not count
   */
  public boolean cancelStarts(Set<ServiceId> held) {
    List<LrmJob> starting;
    synchronized (this) {
      starting = running.stream().filter(job -> mayBringUp(job.command())).toList();
    }
    starting.forEach(job -> guests.cancel(job.service()));
    return starting.stream().anyMatch(job -> !held.contains(job.service()))
        || guests.anyStartUnderWay(held);
  }

  /** A migration that fails may leave its guest running here. */
  private static boolean mayBringUp(ServiceState command) {
    return switch (command) {
      case STARTED, MIGRATE, RELOCATE, REQUEST_START_BALANCE -> true;
      case REQUEST_STOP, STOPPED, REQUEST_START, FENCE, RECOVERY, FREEZE, ERROR -> false;
    };
  }

  private void begin(LrmJob job, BooleanSupplier work) {
    launch(job, () -> new FinishedJob(job, work.getAsBoolean()));
  }

  /** A job that is already running, because its round was repeated, is not started twice. */
  private synchronized void launch(LrmJob job, Supplier<FinishedJob> work) {
    if (running.add(job)) {
      open.put(job, Optional.empty());
      record.write(open);
      Thread.ofVirtual().name("job " + job.service()).start(() -> run(job, work));
    }
  }

  private void run(LrmJob job, Supplier<FinishedJob> work) {
    long began = System.nanoTime();
    FinishedJob end = new FinishedJob(job, false);
    try {
      end = work.get();
    } catch (RuntimeException bug) {
      LOG.error("{} of {} failed", job.command().text(), job.service(), bug);
    } finally {
      end(end, Duration.ofNanos(System.nanoTime() - began));
    }
  }

  private void end(FinishedJob end, Duration took) {
    LOG.info(
        "{} of {}: {} after {} ms",
        end.job().command().text(),
        end.job().service(),
        end.ok() ? "done" : end.deferred() ? "deferred" : "not done",
        took.toMillis());
    synchronized (this) {
      running.remove(end.job());
      finished.add(end);
      if (end.deferred()) {
        open.remove(end.job());
      } else {
        open.put(end.job(), Optional.of(end.ok()));
      }
      record.write(open);
    }
    wake.run();
  }
}
