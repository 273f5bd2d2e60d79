package org.quorate.linux.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProbeRequestsTest {
  @TempDir Path dir;

  @Test
  void aRequestThatHangsIsInAnotherProcess() throws Exception {
    Path fifo = dir.resolve("hangs");
    Program.run(List.of("mkfifo", fifo.toString()), Duration.ofMinutes(1));
    var write =
        new FutureTask<>(() -> {
          ProbeRequests.write(fifo, 4096);
          return true;
        });
    Thread.ofVirtual().start(write);

    await()
        .until(() ->
            ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").contains("of=" + fifo))
                .anyMatch(ProcessHandle::destroyForcibly));

    assertThatThrownBy(write::get)
        .cause()
        .isNotInstanceOf(ProbeRequests.Failed.class)
        .hasMessageContaining("the check was killed");
  }

  @Test
  void aWriteFollowsNoLink() throws IOException {
    Path file = dir.resolve("a b=c");
    ProbeRequests.write(file, 4096);
    Path link = Files.createSymbolicLink(dir.resolve("link"), file);
    assertThatThrownBy(() -> ProbeRequests.write(link, 8192))
        .hasMessageContaining("symbolic links");
    assertThat(file).hasSize(4096);
  }

  @Test
  void aRequestLeavesTheHaUnitIfItCan() throws Exception {
    List<String> argv = List.of("sh", "-c", "echo $$");
    String unit = "0::/system.slice/quorate-ha.service\n";
    Path members = dir.resolve("probes/cgroup.procs");
    Duration limit = Duration.ofMinutes(1);

    var moved = Program.run(ProbeRequests.outsideHaUnit(argv, unit, dir.resolve("probes")), limit);
    var stayed = Program.run(ProbeRequests.outsideHaUnit(argv, unit, members), limit);

    assertThat(members).hasContent(moved.output());
    assertThat(stayed.output()).isNotEmpty();
    assertThat(stayed.errors()).isEmpty();
    assertThat(ProbeRequests.outsideHaUnit(argv, "0::/\n", dir)).isEqualTo(argv);
  }
}
