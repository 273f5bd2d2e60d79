package org.quorate.api.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Exchanger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.TaskEnd;
import org.quorate.operations.tasks.TaskFiles;
import org.quorate.operations.tasks.TaskLimits;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskRow;
import org.quorate.operations.tasks.TaskScope;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** Tasks run, finish, are stopped, and are still reported after the daemon has died. */
class TaskListTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.ofEpochSecond(0x6560A1B2L));

  @TempDir private Path directory;
  private TaskList tasks;
  private MethodTable table;

  @BeforeEach
  void open() throws IOException {
    tasks = TaskList.open(NODE, directory, CLOCK, () -> {}, TaskScope.NONE);
    table = new MethodTable(List.of(new TaskMethods(tasks)));
  }

  private Upid run(TaskBody body) {
    Upid upid = tasks.start("qmstart", "100", UserId.ROOT, body);
    await().until(() -> !tasks.isRunning(upid));
    return upid;
  }

  private Map<?, ?> status(Upid upid) {
    return (Map<?, ?>) get("/nodes/node1/tasks/" + upid + "/status", Map.of());
  }

  private Object get(String path, Map<String, String> parameters) {
    return table.answer(Verb.GET, path, parameters, tasks);
  }

  @Test
  @Timeout(60)
  void awaitingTheEndWaitsOnlyForTheNamedTasksAndWithinTheLimit() throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    Upid stalled = tasks.start("qmstop", "101", UserId.ROOT, log -> release.await());
    tasks.start("qmshutdown", "100", UserId.ROOT, log -> release.await());
    Thread caller = Thread.currentThread();
    Upid stop =
        tasks.start(
            "qmstop",
            "100",
            UserId.ROOT,
            log -> {
              log.line("stopping");
              await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);
            });

    tasks.awaitEnd(Set.of("qmstop"), "100", Duration.ofDays(1));
    assertThat(tasks.exitStatus(stop)).contains("OK");
    tasks.awaitEnd(Set.of("qmstop"), "101", Duration.ofMillis(10));
    assertThat(tasks.isRunning(stalled)).isTrue();

    release.countDown();
    await().until(() -> tasks.active().isEmpty());
  }

  @Test
  void onlySeveralStartsAreUrgentAndOnlyUntilSoonAfterTheirEnd() {
    CountDownLatch release = new CountDownLatch(1);
    tasks.start("qmstart", "100", UserId.ROOT, log -> release.await());
    tasks.start("vzdump", "101", UserId.ROOT, log -> release.await());
    assertThat(tasks.isStartingSeveralGuests()).isFalse();

    tasks.start("vzstart", "200", UserId.ROOT, log -> release.await());
    assertThat(tasks.isStartingSeveralGuests()).isTrue();

    release.countDown();
    await().until(() -> tasks.active().isEmpty() && !tasks.isStartingSeveralGuests());
  }

  @Test
  void aTaskThatWorkedIsOk() throws IOException {
    Upid upid = run(log -> log.line("starting VM 100"));
    assertThat(status(upid).get("status")).isEqualTo("stopped");
    assertThat(status(upid).get("exitstatus")).isEqualTo("OK");
    assertThat(directory.resolve("2").resolve(upid.toString()))
        .hasContent("starting VM 100\nTASK OK");
    assertThat(directory.resolve("index")).hasContent(upid + " 6560A1B2 OK");
    assertThat(Files.readString(directory.resolve("active"))).isEmpty();
  }

  @Test
  void warningsAndErrorsAreInTheStatusAndTheLastLine() {
    Upid warned = run(log -> log.warn("disk is nearly full"));
    assertThat(status(warned).get("exitstatus")).isEqualTo("WARNINGS: 1");
    Upid failed =
        run(log -> {
          throw new IOException("no such disk\n  at all");
        });
    assertThat(status(failed).get("exitstatus")).isEqualTo("no such disk at all");
  }

  @Test
  void aRunningTaskCanBeStopped() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    Upid upid =
        tasks.start(
            "qmstop",
            "100",
            UserId.ROOT,
            log -> {
              started.countDown();
              new CountDownLatch(1).await(); // until it is interrupted
            });
    started.await();
    assertThat(status(upid).get("status")).isEqualTo("running");
    assertThat(Files.readString(directory.resolve("active"))).contains(upid.toString());
    table.answer(Verb.DELETE, "/nodes/node1/tasks/" + upid, Map.of(), tasks);
    await().until(() -> !tasks.isRunning(upid));
    assertThat(status(upid).get("exitstatus")).isEqualTo("interrupted by signal");
  }

  @Test
  void whoFollowsATaskHearsOfEachLineAndOfItsEnd() {
    CountDownLatch heard = new CountDownLatch(1);
    Upid upid =
        tasks.start(
            "qmstart",
            "100",
            UserId.ROOT,
            log -> {
              log.line("starting VM 100");
              heard.await();
            });
    String log = "/nodes/node1/tasks/" + upid + "/log";
    assertThat(get(log, Map.of("wait", "10000")).toString()).contains("starting VM 100");
    heard.countDown();
    assertThat(get(log, Map.of("start", "1", "wait", "10000")).toString()).contains("TASK OK");
    assertThat(status(upid).get("status")).isEqualTo("stopped");
  }

  @Test
  void tasksOfADeadDaemonEndedUnexpectedlyUnlessTheirLogSaysOtherwise() throws IOException {
    Upid lost = new Upid(NODE, 77, 1, 0x6560A1A0L, "qmstart", "100", "root@pam");
    Upid done = new Upid(NODE, 77, 2, 0x6560A1A0L, "qmstop", "100", "root@pam");
    Files.createDirectories(directory.resolve("0"));
    Files.writeString(directory.resolve("0").resolve(lost.toString()), "began\n");
    Files.writeString(directory.resolve("0").resolve(done.toString()), "began\nTASK OK\n");
    Files.writeString(directory.resolve("active"), lost + "\n" + done + "\ndamaged li");

    tasks = TaskList.open(NODE, directory, CLOCK, () -> {}, TaskScope.NONE);
    table = new MethodTable(List.of(new TaskMethods(tasks)));
    assertThat(status(lost).get("exitstatus")).isEqualTo("unexpected status");
    assertThat(status(done).get("exitstatus")).isEqualTo("OK");
    tasks.found(new VmId(100), "it runs");
    tasks.found(new VmId(100), "VM 100 is stopped");
    tasks.found(new VmId(101), "VM 101 is stopped");
    tasks.report(done, "undone");
    assertThat(Files.readString(directory.resolve("0").resolve(lost.toString())))
        .startsWith("began\ninterrupted: quorate-api stopped")
        .endsWith("\nVM 100: it runs\nVM 100 is stopped\n");
    assertThat(status(lost).get("exitstatus")).isEqualTo("unexpected status");
    assertThat(directory.resolve("0").resolve(done.toString())).hasContent("began\nTASK OK");
    assertThat(tasks.archive())
        .extracting(TaskRow::status)
        .extracting(s -> s.orElse(""))
        .containsExactly("OK", "unexpected status");
  }

  /** Follows the log like a browser or a client: from the line after the last one received. */
  @Test
  void theLogIsReadWhileItGrows() throws Exception {
    Exchanger<String> turns = new Exchanger<>();
    Upid upid =
        tasks.start(
            "qmclone",
            "100",
            UserId.ROOT,
            log -> {
              for (int i = 1; i <= 3; i++) {
                log.line("copied " + i);
                turns.exchange("written");
                turns.exchange("read");
              }
            });
    for (int i = 1; i <= 3; i++) {
      turns.exchange("");
      assertThat(status(upid).get("status")).isEqualTo("running");
      assertThat(log(upid, i - 1)).isEqualTo(List.of(Map.of("n", (long) i, "t", "copied " + i)));
      turns.exchange("");
    }
    await().until(() -> !tasks.isRunning(upid));
    assertThat(log(upid, 3)).isEqualTo(List.of(Map.of("n", 4L, "t", "TASK OK")));
  }

  private List<?> log(Upid upid, int start) {
    String path = "/nodes/node1/tasks/" + upid + "/log";
    return ((org.quorate.api.Page) get(path, Map.of("start", Integer.toString(start)))).rows();
  }

  @Test
  void theLogIsPaged() {
    Upid upid =
        run(log -> {
          for (int i = 1; i <= 100; i++) {
            log.line("line " + i);
          }
        });
    org.quorate.api.Page page =
        (org.quorate.api.Page)
            get("/nodes/node1/tasks/" + upid + "/log", Map.of("start", "98", "limit", "2"));
    assertThat(page.beside()).isEqualTo(java.util.Map.of("total", 101L));
    assertThat(page.rows())
        .isEqualTo(List.of(Map.of("n", 99L, "t", "line 99"), Map.of("n", 100L, "t", "line 100")));
  }

  @Test
  void theListIsFiltered() {
    run(log -> log.line("fine"));
    run(log -> {
      throw new IOException("bad");
    });
    assertThat(rows(Map.of())).hasSize(2);
    assertThat(rows(Map.of("errors", "1"))).hasSize(1);
    assertThat(rows(Map.of("statusfilter", "ok,warning"))).hasSize(1);
    assertThat(rows(Map.of("vmid", "101"))).isEmpty();
    assertThat(rows(Map.of("typefilter", "qmstart", "since", "1700831666"))).hasSize(2);
    assertThat(rows(Map.of("source", "active"))).isEmpty();
    assertThat(rows(Map.of("limit", "1", "start", "1"))).hasSize(1);
  }

  private List<?> rows(Map<String, String> filter) {
    return ((org.quorate.api.Page) get("/nodes/node1/tasks", filter)).rows();
  }

  @Test
  void unknownAndMalformedTasks() {
    Upid unknown = new Upid(NODE, 1, 1, 1, "qmstart", "", "root@pam");
    assertThatThrownBy(() -> status(unknown)).hasMessageContaining("no such task");
    assertThatThrownBy(() -> get("/nodes/node1/tasks/..%2F..%2Fpasswd/log", Map.of()))
        .isInstanceOf(ApiException.class)
        .hasMessage("Parameter verification failed.");
  }

  @Test
  void aFloodOfTasksIsToldToWait() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    List<Upid> started = new ArrayList<>();
    for (int i = 0; i < TaskLimits.MAX_OF_ROOT; i++) {
      started.add(tasks.start("x", "", UserId.ROOT, log -> end.await()));
    }
    assertThatThrownBy(() -> tasks.start("x", "", UserId.ROOT, log -> {}))
        .hasMessageContaining("wait until some have finished");
    end.countDown();
    await().until(() -> tasks.active().isEmpty());
    assertThat(started).doesNotHaveDuplicates();
  }

  @Test
  void theIndexIsRotated() throws IOException {
    String line = new Upid(NODE, 1, 1, 1, "qmstart", "", "root@pam") + " 00000001 OK\n";
    Files.writeString(directory.resolve("index"), line.repeat(5000), StandardOpenOption.CREATE_NEW);
    run(log -> log.line("x"));
    assertThat(Files.size(directory.resolve("index"))).isLessThan(200);
    assertThat(tasks.archive()).hasSize(5001);
  }

  @Property(tries = 300)
  void anyLineIsARowOrDamaged(@ForAll String line) {
    TaskRow.parse(line).ifPresent(row -> assertThat(TaskRow.parse(row.line())).contains(row));
    assertThat(TaskEnd.ofLastLine(line)).isEmpty();
  }

  @Test
  void logsAreDeletedWithTheIndexThatNamesThem() throws IOException {
    Upid oldest = run(log -> {});
    fillIndex();
    Upid older = run(log -> {});
    assertThat(tasks.log(oldest)).exists();

    fillIndex();
    Upid newest = run(log -> {});

    assertThat(tasks.archive()).extracting(TaskRow::upid).containsExactly(newest, older);
    assertThat(tasks.log(oldest)).doesNotExist();
    assertThat(tasks.log(older)).exists();
    assertThat(tasks.log(newest)).exists();
  }

  private void fillIndex() throws IOException {
    Path index = directory.resolve("index");
    Files.writeString(
        index, Files.readString(index) + "x".repeat((int) TaskFiles.MAX_INDEX_BYTES) + "\n");
  }

  @Test
  void aRefusalKeepsItsCodeAcrossARestartBesideTheLogAndTheIndex() throws IOException {
    Upid upid =
        run(_ -> {
          throw new Refused(Message.of("a.b", "no room\non {node}", "n2"));
        });
    open();

    var coded = Map.of("code", "a.b", "args", Map.of("node", "n2"), "text", "no room on n2");
    assertThat(status(upid).get("exitstatus-coded")).isEqualTo(coded);
    assertThat(tasks.summary(tasks.archive().getFirst()).status().map(Message::code))
        .contains("a.b");
    assertThat(tasks.log(upid)).hasContent("TASK ERROR: no room on n2");
    assertThat(directory.resolve("index")).hasContent(upid + " 6560A1B2 no room on n2");

    try (var files = Files.list(directory.resolve("quorate-codes"))) {
      Files.writeString(files.findFirst().orElseThrow(), "{\"co");
    }
    assertThat(status(upid).get("exitstatus-coded")).isNull();
    assertThat(status(upid).get("exitstatus")).isEqualTo("no room on n2");
  }
}
