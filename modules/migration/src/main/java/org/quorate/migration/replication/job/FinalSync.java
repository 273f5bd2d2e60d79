package org.quorate.migration.replication.job;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.source.Replication;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.replication.ReplicaState;
import org.quorate.tree.replication.ReplicationJob;

/**
 * Makes the replicas of a stopped guest current before its node shuts down.
 *
 * @param stallLimit how long a sync may go without a line in its log
 * @param pause between two attempts
 */
public record FinalSync(
    ReplicationJobs jobs, Replication replication, Duration stallLimit, Duration pause) {
  /** A sync logs each volume, and each tenth of an image. */
  static final Duration STALL_LIMIT = Duration.ofMinutes(10);

  static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * Outlasts a membership change, the cleanup after a stop, and a restart of the target's daemon.
   */
  private static final int ATTEMPTS = 8;

  /**
   * Runs each enabled job of the guest, even if another one fails.
   *
   * @throws IOException naming the replicas that may lack writes
   */
  public void run(VmId guest, Progress log) throws IOException, InterruptedException {

    if (replication.isInUse(guest)) {
      throw new Refused(
          failure(guest, Message.of("replication.still-in-use", "it is still running or mounted")));
    }
    List<String> failures = new ArrayList<>();
    try (Closeable bitmaps = replication.offerSavedBitmaps(guest)) {
      for (Section job : jobs.here()) {
        if (ReplicationJob.guest(job.id()).equals(guest)) {
          try {
            sync(job, log);
          } catch (IOException | InvalidInput failed) {
            failures.add(
                "job %s: %s (%s)"
                    .formatted(job.id(), ErrorText.describe(failed), recoveryPoint(job)));
          }
        }
      }
    }
    if (!failures.isEmpty()) {
      throw new IOException(failure(guest, String.join("; ", failures)).text());
    }
  }

  private Message failure(VmId guest, Object why) {
    return Message.of(
        "replication.final-sync-failed",
        "cannot complete the final sync of {guest}: {why}",
        replication.guests().label(guest),
        why);
  }

  private void sync(Section job, Progress log) throws IOException, InterruptedException {
    ReplicationJob options = ReplicationJob.of(job);
    if (!status(job).needsReplica() || options.removal() != ReplicationJob.Removal.NONE) {
      return;
    }
    if (!options.enabled()) {
      log.warn("job %s is disabled (%s)".formatted(job.id(), recoveryPoint(job)));
      return;
    }
    long began = System.nanoTime();
    for (int attempt = 1; ; attempt++) {
      Optional<Exception> failure = runUnlessStalled(job, log);
      if (failure.isEmpty() && status(job).replica().filter(ReplicaState::current).isPresent()) {
        return;
      }
      if (attempt == ATTEMPTS || (attempt > 1 && isOverdue(began))) {
        Optional<String> absent = status(job).absentDisk().map(Message::text);
        throw new IOException(
            failure
                .map(ErrorText::describe)
                .or(() -> absent)
                .orElse("the guest is locked by another operation"));
      }
      Thread.sleep(pause);
    }
  }

  /** A stalled sync is interrupted but not awaited, because its storage may hang. */
  private Optional<Exception> runUnlessStalled(Section job, Progress log)
      throws IOException, InterruptedException {
    TimedLog timed = new TimedLog(log);
    FutureTask<Optional<Exception>> sync = new FutureTask<>(() -> jobs.runAtOnce(job, timed));
    Thread thread = Thread.ofPlatform().daemon().name("replication-" + job.id()).start(sync);
    try {
      while (!thread.join(pause)) {
        if (isOverdue(timed.lastNanos)) {
          throw new IOException("no progress for " + stallLimit.toSeconds() + " s");
        }
      }
      return Uninterruptible.resultOf(sync);
    } finally {
      thread.interrupt();
    }
  }

  private boolean isOverdue(long sinceNanos) {
    return System.nanoTime() - sinceNanos > stallLimit.toNanos();
  }

  private JobStatus status(Section job) throws IOException {
    return jobs.statuses(List.of(job)).getFirst();
  }

  private String recoveryPoint(Section job) throws IOException {
    return status(job)
        .replica()
        .map(replica ->
            replica.current()
                ? "its replica is current"
                : "a failover to node %s loses the writes since %s"
                    .formatted(replica.node(), Instant.ofEpochSecond(replica.seconds())))
        .orElse("it has no replica");
  }

  private static final class TimedLog implements Progress {
    private final Progress log;

    /** When the sync began or last logged a line. */
    private volatile long lastNanos = System.nanoTime();

    TimedLog(Progress log) {
      this.log = log;
    }

    @Override
    public void line(String text) {
      lastNanos = System.nanoTime();
      log.line(text);
    }

    @Override
    public void warn(String text) {
      log.warn(text);
    }
  }
}
