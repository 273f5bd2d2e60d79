package org.quorate.cluster.acme;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The job that renews this node's certificate. All its state is in files. */
public final class AcmeRenewal {
  private static final Logger LOG = LoggerFactory.getLogger(AcmeRenewal.class);

  /** Finds a step of the clock, new domains and a restored certificate. */
  private static final Duration CHECK_INTERVAL = Duration.ofHours(1);

  /** While work waits for /etc/pve or for a task. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

  private static final Progress DAEMON_LOG =
      new Progress() {
        @Override
        public void line(String text) {
          LOG.info("{}", text);
        }

        @Override
        public void warn(String text) {
          LOG.warn("{}", text);
        }
      };

  /** A failed renewal. The first of each day is reported. */
  public record Failure(Instant time, Message cause, Instant expiry, Instant nextAttempt) {}

  private final AcmeNode node;
  private final AcmeCertificates certificates;
  private final AcmeHost host;
  private final Tasks tasks;
  private final Consumer<Failure> failures;

  /** The day of the last {@link #reportObstacle}; only the job uses it. */
  private long obstacleDay = -1;

  public AcmeRenewal(
      AcmeNode node,
      AcmeCertificates certificates,
      AcmeHost host,
      Tasks tasks,
      Consumer<Failure> failures) {
    this.node = node;
    this.certificates = certificates;
    this.host = host;
    this.tasks = tasks;
    this.failures = failures;
  }

  /**
   * @param clockAgrees whether this node's clock may decide that a certificate is due
   */
  public void schedule(Scheduler scheduler, BooleanSupplier clockAgrees) {
    certificates.onChange(
        scheduler.paced(
                "acme-renewal",
                RETRY_INTERVAL,
                RETRY_INTERVAL,
                () -> clockAgrees.getAsBoolean() ? run() : RETRY_INTERVAL)
            ::wake);
  }

  /** Returns the delay before the next run. */
  Duration run() throws IOException, InterruptedException {
    try {
      return renewIfDue();
    } catch (IOException | RuntimeException failed) {
      try {
        reportObstacle(ErrorText.message(failed));
      } catch (IOException unavailable) {
        failed.addSuppressed(unavailable);
      }
      throw failed;
    }
  }

  /** A failure outside the task, such as a full /etc/pve, prevents a renewal too. */
  private void reportObstacle(Message cause) throws IOException {
    Instant now = host.clock().instant();
    long day = now.getEpochSecond() / DAY_SECONDS;
    Optional<ManagedCertificate> due =
        node.managed().filter(managed -> !now.isBefore(managed.schedule().due()));
    if (due.isPresent() && day != obstacleDay) {
      RenewalSchedule schedule = due.get().schedule();
      RenewalAttempt failed = node.lastAttempt(due.get()).failedAt(now, cause);
      failures.accept(new Failure(now, cause, schedule.notAfter(), schedule.next(failed, now)));
      obstacleDay = day;
      node.record(failed);
    }
  }

  private Duration renewIfDue() throws IOException, InterruptedException {
    if (!host.quorate().getAsBoolean() || !certificates.recover(DAEMON_LOG)) {
      return RETRY_INTERVAL;
    }
    Optional<ManagedCertificate> managed = node.managed();
    if (managed.isEmpty()) {
      return CHECK_INTERVAL;
    }
    Instant now = host.clock().instant();
    RenewalSchedule schedule = managed.get().schedule();
    RenewalAttempt last = node.lastAttempt(managed.get());
    Duration left = Duration.between(now, schedule.next(last, now));
    if (left.isPositive()) {
      return Collections.min(List.of(left, CHECK_INTERVAL));
    }
    node.record(last.startedAt(now));
    CountDownLatch ended = new CountDownLatch(1);
    tasks.start(
        "acmerenew",
        "",
        UserId.ROOT,
        log -> {
          try {
            certificates.renew(false).run(log);
          } catch (IOException | RuntimeException failed) {
            Uninterruptible.run(() -> report(schedule, last, ErrorText.message(failed), log));
            throw failed;
          } finally {
            ended.countDown();
          }
        });
    // The next pause depends on the result.
    return ended.await(CHECK_INTERVAL.toSeconds(), TimeUnit.SECONDS)
        ? Duration.ZERO
        : RETRY_INTERVAL;
  }

  private void report(RenewalSchedule schedule, RenewalAttempt last, Message cause, Progress log) {
    Instant now = host.clock().instant();
    RenewalAttempt failed = last.failedAt(now, cause);
    if (last.failures() == 0 || last.time() / DAY_SECONDS != failed.time() / DAY_SECONDS) {
      failures.accept(new Failure(now, cause, schedule.notAfter(), schedule.next(failed, now)));
    }
    try {
      node.record(failed);
    } catch (IOException unwritable) {
      log.warn("cannot record the failure: " + ErrorText.describe(unwritable));
    }
  }
}
