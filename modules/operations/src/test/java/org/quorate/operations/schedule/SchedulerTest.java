package org.quorate.operations.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Jobs run independently, can be woken, and show how their last run ended. */
class SchedulerTest {
  private static final Duration SHORT = Duration.ofMillis(5);
  private static final Duration NEVER = Duration.ofDays(1);

  private final Scheduler scheduler = new Scheduler(InstantSource.system());
  private final AtomicInteger runs = new AtomicInteger();

  @AfterEach
  void close() {
    scheduler.close();
  }

  @Test
  void aHungJobDelaysNoOtherAndIsInterruptedAtTheEnd() {
    AtomicBoolean ended = new AtomicBoolean();
    Job hung =
        scheduler.every(
            "hung",
            SHORT,
            () -> {
              try {
                new CountDownLatch(1).await();
              } finally {
                ended.set(true);
              }
            });
    scheduler.every("counter", SHORT, runs::incrementAndGet);

    await().until(() -> runs.get() > 3 && hung.status().runningSince().isPresent());
    assertThat(hung.status().lastRun()).isEmpty();
    scheduler.close();
    await().untilTrue(ended);
  }

  @Test
  void onlyADeferrableJobWaitsForTheEndOfUrgentWork() {
    AtomicBoolean urgent = new AtomicBoolean(true);
    AtomicInteger asked = new AtomicInteger();
    AtomicInteger others = new AtomicInteger();
    Deferral deferral = new Deferral(() -> asked.incrementAndGet() > 0 && urgent.get(), NEVER);
    try (Scheduler busy = new Scheduler(InstantSource.system(), deferral)) {
      Job observer = busy.after("observer", NEVER, NEVER, runs::incrementAndGet);
      observer.deferrable();
      observer.wake();
      busy.every("other", SHORT, others::incrementAndGet);

      await().until(() -> asked.get() > 1 && others.get() > 3);
      assertThat(runs).hasValue(0);
      assertThat(observer.status().runningSince()).isEmpty();
      urgent.set(false);
      await().until(() -> runs.get() == 1);
    }
  }

  @Test
  void urgentWorkThatNeverEndsOnlyDelaysADeferrableJob() {
    try (Scheduler busy = new Scheduler(InstantSource.system(), new Deferral(() -> true, SHORT))) {
      busy.every("observer", SHORT, runs::incrementAndGet).deferrable();

      await().until(() -> runs.get() > 2);
    }
  }

  @Test
  void aFailureIsShownUntilARunSucceeds() {
    Job job =
        scheduler.every(
            "flaky",
            NEVER,
            () -> {
              if (runs.incrementAndGet() == 1) {
                throw new IOException("no quorum");
              }
            });

    await().until(() -> job.status().lastError().equals(Optional.of("no quorum")));
    job.wake();
    await().until(() -> job.status().lastError().isEmpty());
    assertThat(runs).hasValue(2);
  }

  @Test
  void wakeUpsDuringARunCauseOneMoreRun() {
    CountDownLatch proceed = new CountDownLatch(1);
    Job job =
        scheduler.every(
            "slow",
            NEVER,
            () -> {
              runs.incrementAndGet();
              proceed.await();
            });
    await().until(() -> runs.get() == 1);

    job.wake();
    job.wake();
    proceed.countDown();

    await().during(Duration.ofMillis(300)).until(() -> runs.get() == 2);
  }

  @Test
  void aPacedJobChoosesItsNextRun() {
    scheduler.paced(
        "paced", Duration.ZERO, NEVER, () -> runs.incrementAndGet() < 3 ? SHORT : NEVER);

    await().during(Duration.ofMillis(300)).until(() -> runs.get() == 3);
  }

  @Test
  void aNameIsTakenUntilItsJobIsClosed() {
    Job first = scheduler.after("job", NEVER, NEVER, runs::incrementAndGet);
    assertThatThrownBy(() -> scheduler.every("job", NEVER, runs::incrementAndGet))
        .isInstanceOf(IllegalArgumentException.class);

    first.close();

    assertThat(scheduler.status()).isEmpty();
    assertThat(runs).hasValue(0);
  }

  @Test
  void aJobOfAttemptsEndsWithTheFirstSuccess() {
    scheduler.until(
        "mount",
        SHORT,
        () ->
            switch (runs.incrementAndGet()) {
              case 1 -> throw new IOException("not mounted");
              case 2 -> Optional.of(SHORT);
              default -> Optional.empty();
            });

    await().until(() -> scheduler.status().isEmpty());
    assertThat(runs).hasValue(3);
  }

  @Test
  void aJobRunsAgainAfterAnError() {
    Job job =
        scheduler.every(
            "upgraded",
            SHORT,
            () -> {
              runs.incrementAndGet();
              throw new NoClassDefFoundError("Gone");
            });

    await().until(() -> runs.get() > 1 || scheduler.status().isEmpty());
    assertThat(job.status().lastError()).contains("java.lang.NoClassDefFoundError: Gone");
  }
}
