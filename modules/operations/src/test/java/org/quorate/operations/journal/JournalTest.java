package org.quorate.operations.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.operations.journal.PendingOperation.State;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.CurrentTask;

/** Records survive their daemon, and are recovered once nobody works on them. */
class JournalTest {
  private static final OperationKind COPY =
      OperationKind.persistent("copy", "copying", "switching").retriedEvery(Duration.ZERO);
  private static final OperationKind PAUSE = OperationKind.untilReboot("pause", "paused");
  private static final Upid TASK =
      new Upid(new NodeName("node1"), 1, 1, 1, "qmclone", "100", "root@pam");

  @TempDir Path dir;

  private final List<String> reports = new CopyOnWriteArrayList<>();
  private final List<Operation> recovered = new CopyOnWriteArrayList<>();

  private Journal start() {
    return new Journal(
        dir.resolve("state"), dir.resolve("run"), (task, line) -> reports.add(task + " " + line));
  }

  private Outcome recover(Operation operation, Progress log) {
    recovered.add(operation);
    log.line("rolled back");
    return Outcome.DONE;
  }

  @Test
  void theNextDaemonRecoversTheLastPhaseAndReportsToItsTask() throws Exception {
    Operation copy = COPY.of("100").withTask(Optional.of(TASK)).with("target", "nas \"2\"");
    RunningOperation running = start().begin(copy);
    running.update(record -> record.withAllocated(List.of("nas:disk-0")));
    running.advance("switching");

    Journal next = start();
    next.register(COPY, this::recover);
    next.recoverNow(COPY);

    assertThat(recovered)
        .containsExactly(copy.inPhase("switching").withAllocated(List.of("nas:disk-0")));
    assertThat(reports).containsExactly(TASK + " rolled back");
    assertThat(next.pending()).isEmpty();
  }

  /** Reading a FIFO without a writer blocks like a hung disk. */
  @Test
  void aHungRootDiskDoesNotStopTheRecoveryOfProcesses() throws Exception {
    Path hung = Files.createDirectories(dir.resolve("state")).resolve("copy.100.json");
    assertThat(new ProcessBuilder("mkfifo", hung.toString()).start().waitFor()).isZero();
    CountDownLatch resumed = new CountDownLatch(1);
    try (Scheduler scheduler = new Scheduler(InstantSource.system());
        Journal journal = start()) {
      journal.register(COPY, this::recover);
      journal.register(
          PAUSE,
          (operation, log) -> {
            resumed.countDown();
            return Outcome.DONE;
          });
      journal.start(scheduler);
      journal.detected(PAUSE.of("100"));
      try {
        assertThat(resumed.await(30, TimeUnit.SECONDS)).isTrue();
      } finally {
        try (var writer = new RandomAccessFile(hung.toFile(), "rw")) {
          Files.delete(hung);
        }
      }
    }
  }

  @Test
  void aNewRecordNamesTheCurrentTask() {
    CurrentTask.run(TASK, () -> assertThat(COPY.of("100").task()).contains(TASK));
    assertThat(COPY.of("100").task()).isEmpty();
  }

  @Test
  void aRunningOperationIsNeitherRecoveredNorBegunTwice() throws Exception {
    Journal journal = start();
    journal.register(COPY, this::recover);
    try (RunningOperation running = journal.begin(COPY.of("100"))) {
      journal.recoverNow(COPY);
      assertThat(recovered).isEmpty();
      assertThat(journal.pending())
          .containsExactly(
              new PendingOperation(running.operation(), State.RUNNING, Optional.empty()));
      assertThatThrownBy(() -> journal.begin(COPY.of("100"))).isInstanceOf(Refused.class);
    }
    assertThatThrownBy(() -> journal.begin(COPY.of("100"))).isInstanceOf(Refused.class);
    journal.recoverNow(COPY);
    assertThat(recovered).hasSize(1);
  }

  @Test
  void theNextOperationRecoversItsPredecessorUnlessThatStillRuns() throws Exception {
    Journal journal = start();
    try (RunningOperation running = journal.begin(COPY.of("100"))) {
      journal.recoverFirst(COPY, "100", this::recover);
      assertThat(recovered).isEmpty();
    }
    journal.recoverFirst(
        COPY,
        "100",
        (_, _) -> {
          throw new IOException("storage is offline");
        });
    assertThatThrownBy(() -> journal.begin(COPY.of("100"))).isInstanceOf(Refused.class);

    journal.recoverFirst(COPY, "100", this::recover);

    assertThat(recovered).hasSize(1);
    journal.begin(COPY.of("100")).close();
  }

  @Test
  void aRecordThatIsRewrittenDuringItsRecoveryStays() throws Exception {
    Journal journal = start();
    journal.write(COPY.of("100"));
    journal.register(
        COPY,
        (operation, log) -> {
          journal.write(COPY.of("100"));
          return Outcome.DONE;
        });

    journal.recoverNow(COPY);

    assertThat(journal.list(COPY)).hasSize(1);
  }

  @Test
  void aFailureKeepsTheRecordAndIsReportedOnce() throws Exception {
    Journal journal = start();
    journal.write(COPY.of("100").withTask(Optional.of(TASK)));
    journal.register(
        COPY,
        (operation, log) -> {
          throw new IOException("storage is offline");
        });

    journal.recoverNow(COPY);
    journal.recoverNow(COPY);

    assertThat(journal.pending().getFirst().lastError()).contains("storage is offline");
    assertThat(reports).hasSize(1);
  }

  @Test
  void aHungRecoveryBlocksNoOther() throws Exception {
    try (Journal journal = start();
        Scheduler scheduler = new Scheduler(InstantSource.system())) {
      journal.write(COPY.of("100"));
      journal.write(COPY.of("101"));
      journal.register(
          COPY,
          (operation, log) -> {
            if (operation.subject().equals("100")) {
              new CountDownLatch(1).await();
            }
            return Outcome.DONE;
          });
      journal.start(scheduler);

      await()
          .untilAsserted(() ->
              assertThat(journal.pending())
                  .containsExactly(
                      new PendingOperation(COPY.of("100"), State.RECOVERING, Optional.empty())));
    }
  }

  @Test
  void aRebootEndsOnlyTheRecordsBelowRun() throws Exception {
    start().write(COPY.of("100"));
    start().write(PAUSE.of("100"));

    Files.move(dir.resolve("run"), dir.resolve("gone"));

    assertThat(start().list(COPY)).hasSize(1);
    assertThat(start().list(PAUSE)).isEmpty();
  }

  @Test
  void aStoppedTaskStillWritesItsRecord() throws Exception {
    Thread.currentThread().interrupt();
    start().write(COPY.of("100"));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(start().list(COPY)).hasSize(1);
  }

  @Test
  void aDetectedOperationYieldsToItsRecordAndWritesNothing() throws Exception {
    Operation recorded = COPY.of("100").withTask(Optional.of(TASK));
    Journal journal = start();
    journal.write(recorded);
    journal.detected(COPY.of("100"));
    journal.detected(COPY.of("101"));
    assertThat(start().list(COPY)).containsExactly(recorded);

    journal.register(COPY, this::recover);
    journal.recoverNow(COPY);

    assertThat(recovered).containsExactly(recorded, COPY.of("101"));
    assertThat(journal.pending()).isEmpty();
  }

  @Test
  void aTrackedOperationRunsEvenIfItsRecordCannotBeWritten() throws Exception {
    try (TrackedOperation tracked = start().track(PAUSE.of("100"))) {
      assertThat(start().list(PAUSE)).hasSize(1);
    }
    assertThat(start().list(PAUSE)).isEmpty();

    Files.createFile(dir.resolve("state"));
    assertThatCode(() -> start().track(COPY.of("100")).close()).doesNotThrowAnyException();
  }

  @Test
  void aTrackedOperationWithoutItsOwnRecordIsNotRecoveredWhileItRuns() throws Exception {
    Operation earlier = COPY.of("100").withTask(Optional.of(TASK));
    Journal journal = start();
    journal.register(COPY, this::recover);
    journal.write(earlier);
    Files.createDirectories(dir.resolve("state/copy.101.json.tmp/in-the-way"));
    try (TrackedOperation _ = journal.track(COPY.of("100"));
        TrackedOperation _ = journal.track(COPY.of("101"))) {
      journal.detected(COPY.of("101"));
      journal.recoverNow(COPY);
      assertThat(recovered).isEmpty();
    }
    journal.recoverNow(COPY);
    assertThat(recovered).containsExactly(earlier, COPY.of("101"));
  }

  @Test
  void anUnfinishedOperationIsRecoveredOnlyAfterItsRetryInterval() throws Exception {
    OperationKind slow = COPY.retriedEvery(Duration.ofHours(1));
    try (Journal journal = start();
        Scheduler scheduler = new Scheduler(InstantSource.system())) {
      journal.register(slow, this::recover);
      journal.begin(slow.of("100")).close();
      journal.detected(slow.of("101"));
      journal.start(scheduler);
      await().until(() -> journal.find(slow, "101").isEmpty());
      assertThat(journal.pending())
          .containsExactly(new PendingOperation(slow.of("100"), State.WAITING, Optional.empty()));
    }
  }

  @Test
  void aRepeatedImportKeepsTheRecordThatAdvanced() throws Exception {
    Path marker = Files.createFile(dir.resolve("100.copying"));
    start().importMarker(marker, COPY.of("100"));
    assertThat(marker).doesNotExist();
    start().write(COPY.of("100").inPhase("switching"));

    start().importMarker(Files.createFile(marker), COPY.of("100"));

    assertThat(marker).doesNotExist();
    assertThat(start().list(COPY)).containsExactly(COPY.of("100").inPhase("switching"));
  }

  @Test
  void aMarkerThatCannotBeConvertedIsRecoveredAllTheSame() throws Exception {
    Path marker = Files.createFile(dir.resolve("100.copying"));
    Files.createDirectories(dir.resolve("state/copy.100.json.tmp/in-the-way"));
    Journal journal = start();
    journal.importMarker(marker, COPY.of("100"));
    assertThat(marker).exists();

    journal.register(COPY, this::recover);
    journal.recoverNow(COPY);

    assertThat(recovered).hasSize(1);
    assertThat(marker).doesNotExist();
  }

  @Test
  void anInvalidRecordIsKeptAndHidesNoOther() throws Exception {
    start().write(COPY.of("101"));
    for (String text :
        List.of(
            "",
            "{",
            "[]",
            "{\"phase\":\"new\",\"allocated\":[],\"details\":{}}",
            "{\"phase\":null,\"allocated\":[null],\"details\":{}}")) {
      Path invalid = Files.writeString(dir.resolve("state/copy.100.json"), text);

      assertThat(start().list(COPY)).as(text).containsExactly(COPY.of("101"));
      assertThat(invalid).exists();
    }
  }

  @Test
  void hungRecoveriesDoNotUseUpTheLimitOfTheirKind() throws Exception {
    int records = 20;
    CountDownLatch started = new CountDownLatch(records);
    try (Journal journal = start();
        Scheduler scheduler = new Scheduler(InstantSource.system())) {
      journal.register(
          PAUSE,
          (operation, log) -> {
            started.countDown();
            new CountDownLatch(1).await();
            return Outcome.DONE;
          });
      for (int subject = 0; subject < records; subject++) {
        journal.detected(PAUSE.of("vm" + subject));
      }
      journal.start(scheduler);

      assertThat(started.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void aNewRecordWakesTheIdleLoop() throws Exception {
    try (Scheduler scheduler = new Scheduler(InstantSource.system());
        Journal journal = start()) {
      journal.register(COPY, this::recover);
      journal.start(scheduler);
      await().until(() -> scheduler.status().getFirst().lastRun().isPresent());
      journal.write(COPY.of("100"));
      await().atMost(Duration.ofSeconds(30)).until(() -> !recovered.isEmpty());
    }
  }
}
