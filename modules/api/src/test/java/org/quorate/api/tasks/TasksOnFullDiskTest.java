package org.quorate.api.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.MethodTable;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.RunningTask;
import org.quorate.operations.tasks.TaskEnd;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskScope;

/** Tasks that free space or migrate guests must run even when no log can be written. */
class TasksOnFullDiskTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final long NOW = 0x6560A1B2L;
  private static final Upid EARLIER = new Upid(NODE, 1, 1, NOW, "vzdump", "100", "root@pam");
  private static final Path FULL = Path.of("/dev/full");

  @TempDir private Path directory;

  private TaskList open() throws IOException {
    InstantSource clock = InstantSource.fixed(Instant.ofEpochSecond(NOW));
    return TaskList.open(NODE, directory, clock, () -> {}, TaskScope.NONE);
  }

  @Test
  void aTaskGoesOnWhenItsLogIsFull() throws IOException {
    RunningTask task = new RunningTask(EARLIER, Files.newBufferedWriter(FULL));

    assertThat(task.run(log -> log.line("migrating"))).isEqualTo(new TaskEnd.Ok());
  }

  @Test
  void aTaskWithoutALogRunsAndItsResultIsKnown() throws IOException {
    Files.createFile(directory.resolve("2")); // where the directory of its log would be
    TaskList tasks = open();
    MethodTable table = new MethodTable(List.of(new TaskMethods(tasks)));

    Upid upid = tasks.start("imgdel", "local", UserId.ROOT, log -> log.line("removed"));
    await().until(() -> !tasks.isRunning(upid));

    String path = "/nodes/node1/tasks/" + upid;
    Map<?, ?> status = (Map<?, ?>) table.answer(Verb.GET, path + "/status", Map.of(), tasks);
    assertThat(status.get("exitstatus")).isEqualTo("OK");
    assertThat(String.valueOf(table.answer(Verb.GET, path + "/log", Map.of(), tasks)))
        .contains("this log is incomplete");
  }

  @Test
  void theDaemonStartsWhenAnInterruptedTaskCannotBeRecorded() throws IOException {
    Files.writeString(directory.resolve("active"), EARLIER + "\n");
    Files.createSymbolicLink(directory.resolve("index"), FULL);

    assertThat(open().active()).isEmpty();
  }
}
